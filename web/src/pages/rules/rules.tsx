// SPDX-License-Identifier: Apache-2.0
// The mail rules, in the order in which they are tested. A rule is edited like any other object.
import { useState } from 'preact/hooks';
import { call } from '../../api.ts';
import { count, nameOf, withQuery } from '../../format.ts';
import { live } from '../../live.ts';
import type { PageProps } from '../../pages.ts';
import { useApi } from '../../resource.ts';
import { navigate } from '../../router.ts';
import {
  Button,
  CopyAsCtl,
  Empty,
  Loaded,
  PageHead,
  quoteValue,
  State,
  Text,
} from '../../ui/index.ts';
import { changeOf } from '../changes/change.ts';
import { Review } from '../changes/review.tsx';
import { objectHref } from '../directory/names.ts';
import { NewObject } from '../directory/new-object.tsx';
import { applyCommand } from '../directory/values.ts';
import { actionText } from './words.ts';
import './rules.css';

const POSITION_GAP = 10;

/** Swaps a rule with its predecessor. If any rules share a position, all are numbered again. */
function moveUp(rules: Api.Rule[], moved: Api.Rule, objects: Record<Api.Dn, object>): string {
  const hasTies = new Set(rules.map(({ position }) => position)).size < rules.length;
  const order = rules.filter((rule) => rule !== moved);
  order.splice(rules.indexOf(moved) - 1, 0, moved);
  const changed: Record<string, object> = {};
  for (const [index, { rule, position: old }] of order.entries()) {
    const position = hasTies ? (index + 1) * POSITION_GAP : rules[index]?.position;
    if (position !== old) changed[rule] = { ...objects[rule], position };
  }
  return `${JSON.stringify({ objects: changed }, null, 2)}\n`;
}

/** The file is written from the present rules each time, so it changes only their positions. */
function MoveDialog({ dn, onClose }: { dn: Api.Dn; onClose: () => void }) {
  const [file, setFile] = useState('');
  async function change() {
    const { revision: version } = await call('GET /v1/status');
    const rules = await call('GET /v1/rules');
    const { objects } = await call('GET /v1/objects', { query: { class: 'rule' } });
    const moved = rules.slice(1).find(({ rule }) => rule === dn);
    if (!moved) throw new Error('The rule has been deleted, renamed or moved to the top.');
    const raw = moveUp(rules, moved, objects);
    setFile(raw);
    return changeOf('POST /v1/apply', {
      raw,
      version,
      headers: { 'Content-Type': 'application/yaml' },
    });
  }
  const title = `Move “${nameOf(dn)}” up`;
  return <Review {...{ title, change, onClose }} command={applyCommand(file)} />;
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
        {rule['include-distress'] && ', including distress messages'}{' '}
        {rule.action === 'hold' && (
          <a href={withQuery('/queue', { q: `rule=${quoteValue(nameOf(rule.rule))}` })}>
            Held mail
          </a>
        )}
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
  const [move, setMove] = useState<Api.Dn>();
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
            onMoveUp={index > 0 ? () => setMove(rule.rule) : undefined}
          />
        ))}
      </ol>
      {move && <MoveDialog dn={move} onClose={() => setMove(undefined)} />}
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
