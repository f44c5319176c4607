// SPDX-License-Identifier: Apache-2.0
// The mail rules, in the order in which they are tested. A rule is edited like any other object.
import { useState } from 'preact/hooks';
import { call } from '../../api';
import { count, nameOf } from '../../format';
import { live } from '../../live';
import type { PageProps } from '../../pages';
import { useApi } from '../../resource';
import { navigate } from '../../router';
import { visible } from '../../text';
import { Button, CopyAsCtl, Empty, Loaded, PageHead, State, Text } from '../../ui';
import { ifMatch, Review } from '../changes/review';
import { objectHref } from '../directory/names';
import { NewObject } from '../directory/new-object';
import { applyCommand } from '../directory/values';
import { actionText } from './words';
import './rules.css';

const POSITION_GAP = 10;

/** The configuration file that moves a rule, and the revision on which the file is based. */
interface Move {
  name: string;
  file: string;
  revision?: number;
}

/** Swaps a rule with its predecessor. If any rules share a position, all are numbered again. */
async function planMoveUp(rules: Api.Rule[], moved: Api.Rule): Promise<Move> {
  const { revision } = await call('GET /v1/status');
  const { objects } = await call('GET /v1/objects', { query: { class: 'rule' } });
  const hasTies = new Set(rules.map(({ position }) => position)).size < rules.length;
  const order = rules.filter((rule) => rule !== moved);
  order.splice(rules.indexOf(moved) - 1, 0, moved);
  const changed: Record<string, object> = {};
  for (const [index, { rule, position: old }] of order.entries()) {
    const position = hasTies ? (index + 1) * POSITION_GAP : rules[index]?.position;
    if (position !== old) changed[rule] = { ...objects[rule], position };
  }
  const file = `${JSON.stringify({ objects: changed }, null, 2)}\n`;
  return { name: visible(nameOf(moved.rule)), file, revision };
}

function MoveDialog({ move, onClose }: { move: Move; onClose: () => void }) {
  const headers = { 'Content-Type': 'application/yaml', ...ifMatch(move.revision) };
  return (
    <Review
      title={`Move “${move.name}” up`}
      command={applyCommand(move.file)}
      change={(query) => call('POST /v1/apply', { query, raw: move.file, headers })}
      onClose={onClose}
    />
  );
}

function Rule({ rule, onMoveUp }: { rule: Api.ListedRule; onMoveUp?: () => unknown }) {
  return (
    <li class="card rules-entry">
      <div class="rules-name">
        <a href={objectHref(rule.rule)}>
          <Text>{nameOf(rule.rule)}</Text>
        </a>{' '}
        {!rule.enabled && <State tone="off">disabled</State>}
      </div>
      <div class="rules-effect">
        If{' '}
        <code>
          <Text>{rule.condition}</Text>
        </code>{' '}
        then <Text>{actionText(rule)}</Text>
        {rule['include-distress'] && ', including distress messages'}
      </div>
      <div class="rules-matches dim">
        {count(rule.matches)} {rule.matches === 1 ? 'match' : 'matches'}
      </div>
      <Button small need="configure" disabled={!onMoveUp} onClick={onMoveUp}>
        Move up
      </Button>
    </li>
  );
}

function RuleList({ rules }: { rules: Api.ListedRule[] }) {
  const [move, setMove] = useState<Move>();
  if (rules.length === 0)
    return (
      <Empty title="There are no mail rules">
        A rule can block a sender, catch mail for unknown names, copy a station’s traffic, or hold
        mail for inspection.
      </Empty>
    );
  return (
    <>
      <p class="dim">
        Rules are tested from the top, until one rejects, holds or redirects the mail. Matches are
        counted since x400d started.
      </p>
      <ol class="rules-list" aria-label="Mail rules">
        {rules.map((rule, index) => (
          <Rule
            key={rule.rule}
            rule={rule}
            onMoveUp={index > 0 ? () => planMoveUp(rules, rule).then(setMove) : undefined}
          />
        ))}
      </ol>
      {move && <MoveDialog move={move} onClose={() => setMove(undefined)} />}
    </>
  );
}

function AllRules() {
  const list = useApi('GET /v1/rules', {}, { every: 5000, on: [live.revision.value] });
  return (
    <>
      <PageHead title="Mail rules">
        <a href="/help/rules">Examples</a>
        <CopyAsCtl args={['rules']} />
        <Button kind="primary" need="configure" onClick={() => navigate('/rules/new')}>
          New rule
        </Button>
      </PageHead>
      <Loaded resource={list}>{(rules) => <RuleList rules={rules} />}</Loaded>
    </>
  );
}

export default function Rules({ path: [name] }: PageProps) {
  return name === 'new' ? <NewObject className="rule" /> : <AllRules />;
}
