// SPDX-License-Identifier: Apache-2.0
// Where an address goes: a sentence, then every candidate.
import { shortAddress, withAddresses } from '../../address.ts';
import { nameOf, withQuery } from '../../format.ts';
import { connectorHref, live } from '../../live.ts';
import { navigate } from '../../router.ts';
import { visible } from '../../text.ts';
import { Button, Menu, Notice, Section, State, Text, Time } from '../../ui/index.ts';
import { badness } from '../connectors/columns.tsx';
import { fieldHref, objectHref } from '../connectors/links.ts';
import { proposeItem } from '../connectors/propose.ts';
import { domainOf } from '../directory/widgets/address.ts';
import { actionText } from '../rules/words.ts';
import { Members } from './members.tsx';

interface Props {
  answer: Api.RouteAnswer;
}

export const spacesHref = (dn: Api.Dn): string => fieldHref(dn, 'address-spaces');

export type Route = Pick<Api.RouteCandidate, 'connector' | 'space' | 'routed-by'>;

export const routeHref = ({ connector, 'routed-by': by }: Route): string =>
  by ? fieldHref(by, by === connector ? 'aftn-routes' : 'routes') : spacesHref(connector);

export function Space(route: Route) {
  const { space, 'routed-by': by } = route;
  return (
    <a href={routeHref(route)} title={by ? 'Edit this AFTN route' : 'Edit this address space'}>
      <Text>{space || 'all addresses'}</Text>
    </a>
  );
}

function RuleLink({ rule }: Api.Rule) {
  return (
    <a href={objectHref(rule)}>
      <Text>{nameOf(rule)}</Text>
    </a>
  );
}

function Rules({ answer }: Props) {
  return (
    <>
      {answer.rules?.map((rule) => (
        <p key={rule.rule}>
          Rule <RuleLink {...rule} /> applies: <Text>{actionText(rule)}</Text>.
        </p>
      ))}
      {answer['possible-rules']?.map((rule) => (
        <p key={rule.rule}>
          Rule <RuleLink {...rule} /> may apply: <Text>{actionText(rule)}</Text> if{' '}
          <code>
            <Text>{rule.condition}</Text>
          </code>
          .
        </p>
      ))}
    </>
  );
}

function Deputies({ answer }: Props) {
  const isRule = (dn: Api.Dn) => answer.rules?.some(({ rule }) => rule === dn);
  const redirections = answer.redirections?.filter(({ mailbox }) => !isRule(mailbox));
  return redirections?.map(({ mailbox, why, to }) => (
    <p key={mailbox}>
      <a href={fieldHref(mailbox, 'deputy')}>
        <Text>{nameOf(mailbox)}</Text>
      </a>{' '}
      redirects the message to <Text>{shortAddress(to)}</Text>: {why}.
    </p>
  ));
}

function Forecast({ answer: { forecast } }: Props) {
  if (!forecast || forecast.direct) return null;
  return (
    <p>
      The message <Text>{forecast.text}</Text>.
    </p>
  );
}

function Caveat({ answer: { caveat } }: Props) {
  if (!caveat) return null;
  return (
    <p>
      <Text>{caveat}</Text>.
    </p>
  );
}

function NoRoute({ answer }: Props) {
  const nearestFirst = new Set(
    [...answer.candidates, ...live.connectors.value].map((c) => c.connector),
  );
  const space = domainOf(answer.redirections?.at(-1)?.to ?? answer['normal-form']);
  const items = [...nearestFirst].slice(0, 12).map((dn) => ({
    label: visible(nameOf(dn)),
    run: () => proposeItem(dn, 'address-spaces', { space }),
  }));
  const add = items.length > 0 &&
    !answer.list &&
    !answer.mailbox &&
    !answer['refused-by-gateway'] &&
    !answer.rules?.some(({ action }) => action === 'reject') &&
    !answer.candidates[0]?.matched && (
      <Menu need="configure" label="Add address space to" items={items} />
    );
  const fate = answer['originator-refused'] ? 'be refused' : 'bounce';
  return (
    <Notice tone="bad" actions={add}>
      <p class="route-sentence">
        The message would {fate}: {withAddresses(answer['no-route'])}.
      </p>
      <Rules answer={answer} />
      <Deputies answer={answer} />
      <Forecast answer={answer} />
      <Caveat answer={answer} />
      {answer['default-recipient'] && (
        <p>
          If the sender allows an alternate recipient,{' '}
          <Text>{shortAddress(answer['default-recipient'])}</Text> receives the message instead.
        </p>
      )}
      <p class="dim">
        <Text>{shortAddress(answer['normal-form'])}</Text>
      </p>
    </Notice>
  );
}

function Sentence({ answer }: Props) {
  const { chosen, mailbox, 'normal-form': to } = answer;
  if (!chosen) return <NoRoute answer={answer} />;
  const connector = live.connectorsByDn.value[chosen];
  const outbound = connector?.condition.out ?? connector?.condition;
  const waits = connector && badness(outbound) > 0;
  const isHeld = answer.rules?.some(({ action }) => action === 'hold');
  const fails = answer.forecast?.recipients.some(({ why }) => why);
  const way = mailbox
    ? 'The message would be delivered to the mailbox'
    : 'The message would be sent via the connector';
  const probe = (
    <Button need="operate" onClick={() => navigate(withQuery('/mailboxes', { to }))}>
      Send a probe
    </Button>
  );
  return (
    <Notice tone={waits || isHeld || fails ? 'warn' : 'ok'} actions={probe}>
      <p class="route-sentence">
        {answer.list ? 'The message would be sent to the members of the list' : way}{' '}
        <a href={objectHref(chosen)}>
          <Text>{nameOf(chosen)}</Text>
        </a>
        {isHeld && ', after its release'}.
      </p>
      <Rules answer={answer} />
      <Deputies answer={answer} />
      <Forecast answer={answer} />
      <Caveat answer={answer} />
      {answer.outage && (
        <p>
          <Text>{answer.outage}</Text>.
        </p>
      )}
      {waits && (
        <p>
          The message would remain queued ({outbound?.word})
          {connector['next-open-ms'] > 0 && (
            <>
              , at least until <Time ms={connector['next-open-ms']} precision="minute" />
            </>
          )}
          .
        </p>
      )}
      <p class="dim">
        <Text>{shortAddress(to)}</Text>
      </p>
    </Notice>
  );
}

function Outcome({ candidate, answer }: Props & { candidate: Api.RouteCandidate }) {
  if (!candidate.matched)
    return (
      <span class="dim">
        <Text>{`${candidate.attribute} differs`}</Text>
      </span>
    );
  if (!candidate.usable) return <State tone="off">excluded</State>;
  if (candidate.connector === answer.chosen) return <State tone="ok">chosen</State>;
  return candidate.backup ? <State tone="idle">backup</State> : <State tone="off">not used</State>;
}

export function Answer({ answer }: Props) {
  const title = answer.candidates[0]?.matched ? 'Candidates' : 'Closest address spaces';
  return (
    <>
      <Sentence answer={answer} />
      {answer.list && answer.chosen && <Members list={answer.list} />}
      {answer.candidates.length > 0 && !answer.mailbox && (
        <Section title={title} actions={<a href="/route">Routing table</a>}>
          <table class="route-candidates" aria-label={title}>
            <thead>
              <tr>
                <th>Outcome</th>
                <th>Connector</th>
                <th>
                  {answer.candidates.some((c) => c['routed-by'])
                    ? 'AFTN prefix or address space'
                    : 'Address space'}
                </th>
                <th class="numeric">Cost</th>
                <th>Reason</th>
              </tr>
            </thead>
            <tbody>
              {answer.candidates.map((c, i) => (
                <tr key={i}>
                  <td>
                    <Outcome candidate={c} answer={answer} />
                  </td>
                  <td>
                    <a href={connectorHref(c.connector)}>
                      <Text>{nameOf(c.connector)}</Text>
                    </a>
                  </td>
                  <td>
                    <Space {...c} />
                  </td>
                  <td class="numeric">{c.cost}</td>
                  <td>
                    <Text>{[c.why, c['passed-over']].filter(Boolean).join('; ')}</Text>
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </Section>
      )}
    </>
  );
}
