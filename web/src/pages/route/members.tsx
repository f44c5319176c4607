// SPDX-License-Identifier: Apache-2.0
// Whom a distribution list reaches.
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { shortAddress, withAddresses } from '../../address.ts';
import { count, nameOf } from '../../format.ts';
import { live } from '../../live.ts';
import { useApi } from '../../resource.ts';
import { param } from '../../router.ts';
import { Button, Loaded, Section, State, Text, type Tone } from '../../ui/index.ts';
import { objectHref } from '../connectors/links.ts';
import './route.css';

const SHOWN = 200;
const OUTCOMES: Record<Api.Reached['outcome'], [Tone, string]> = {
  mailbox: ['ok', 'delivered'],
  connector: ['ok', 'relayed'],
  list: ['idle', 'expanded'],
  repeated: ['off', 'skipped'],
  loop: ['warn', 'loop'],
  fails: ['bad', 'fails'],
};

const link = (dn?: Api.Dn) =>
  dn && (
    <a href={objectHref(dn)}>
      <Text>{nameOf(dn)}</Text>
    </a>
  );

interface Props {
  list: Api.Dn;
  /** A control for each direct member. */
  action?: (member: Api.Reached) => ComponentChildren;
}

function Row({ member, list, action }: Props & { member: Api.Reached }) {
  const [tone, word] = OUTCOMES[member.outcome];
  return (
    <tr>
      <td>
        <State tone={tone}>{word}</State>
      </td>
      <td>
        <Text>{shortAddress(member.address)}</Text> {member.list === list && action?.(member)}
      </td>
      <td>{link(member.list)}</td>
      <td>{link(member.to)}</td>
      <td>
        <Text>{withAddresses(member.why)}</Text>
      </td>
    </tr>
  );
}

function Table({ items, totals, ...props }: Api.Expansion & Props) {
  return (
    <>
      <p class="dim">
        {count(totals.mailbox)} delivered locally, {count(totals.connector)} relayed,{' '}
        {count(totals.fails)} failing.
        {items.length === SHOWN &&
          ' Only the first members are shown. Use x400ctl list to see them all.'}
      </p>
      <table class="route-candidates route-members" aria-label="Members">
        <thead>
          <tr>
            <th>Outcome</th>
            <th>Address</th>
            <th>Member of</th>
            <th>Destination</th>
            <th>Reason</th>
          </tr>
        </thead>
        <tbody>
          {items.map((member, i) => member.list && <Row key={i} member={member} {...props} />)}
        </tbody>
      </table>
    </>
  );
}

export function Members({ list, action }: Props) {
  const [failing, setFailing] = useState(false);
  const size = Number(param('kib')) * 1024;
  const sender = { originator: param('from'), source: param('source') };
  const query = { address: list, ...sender, size, failing, limit: SHOWN };
  const expansion = useApi('GET /v1/expansion', { query }, { on: [live.revision.value] });
  const filter = (
    <Button onClick={() => setFailing(!failing)}>{failing ? 'Show all' : 'Only failing'}</Button>
  );
  return (
    <Section title="Members" actions={filter}>
      <Loaded resource={expansion}>{(data) => <Table {...data} {...{ list, action }} />}</Loaded>
    </Section>
  );
}
