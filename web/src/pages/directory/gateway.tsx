// SPDX-License-Identifier: Apache-2.0
// What a gateway to Internet mail makes of an address.
import { useLayoutEffect, useState } from 'preact/hooks';
import { shortAddress } from '../../address.ts';
import { live } from '../../live.ts';
import { useApi } from '../../resource.ts';
import { param, setParams } from '../../router.ts';
import { Button, Loaded, State, Text, TextField } from '../../ui/index.ts';
import { objectHref } from './names.ts';

const ROLES = { recipient: 'As recipient', originator: 'As originator', heading: 'In a heading' };

function Crossing({ gateway, step }: { gateway: Api.Dn; step: Api.MappedAddress }) {
  const container = step.rule === 'alias' ? 'Aliases' : 'Mappings';
  return (
    <>
      <div>
        {step.refused ? (
          <State tone="bad">rejected, {step.refused}</State>
        ) : (
          <Text>{shortAddress(step.address)}</Text>
        )}
      </div>
      <small>
        {step.why}
        {step.object && (
          <>
            {': '}
            <a href={objectHref(`${gateway}/cn=${container}/cn=${step.object}`)}>
              <Text>{step.object}</Text>
            </a>
          </>
        )}
      </small>
    </>
  );
}

function Result({ gateway, direction, roles }: Api.GatewayMap) {
  return (
    <table class="directory-mapped" aria-label="Result">
      <thead>
        <tr>
          <th>Role</th>
          <th>{direction === 'to-x400' ? 'To X.400' : 'To the Internet'}</th>
          <th>Reverse mapping</th>
        </tr>
      </thead>
      <tbody>
        {roles.map(({ role, there, back }) => (
          <tr key={role}>
            <th scope="row">{ROLES[role]}</th>
            <td>
              <Crossing gateway={gateway} step={there} />
            </td>
            <td>{back && <Crossing gateway={gateway} step={back} />}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

export function TryAddress({ gateway }: { gateway: Api.Dn }) {
  const address = param('address');
  const [typed, setTyped] = useState(address);
  useLayoutEffect(() => setTyped(address), [address]);
  const mapped = useApi('GET /v1/gateway/map', address ? { query: { gateway, address } } : null, {
    on: [live.revision.value],
  });
  const wrong = mapped.error?.status === 400 ? mapped.error.message : undefined;
  function submit(event: Event) {
    event.preventDefault();
    setParams({ address: typed.trim() });
  }
  return (
    <>
      <form class="route-question" onSubmit={submit}>
        <TextField
          label="Internet or O/R address"
          placeholder="ann.smith@example.com"
          spellcheck={false}
          error={wrong}
          value={typed}
          onChange={setTyped}
        />
        <Button type="submit" kind="primary">
          Map
        </Button>
      </form>
      {address && !wrong && <Loaded resource={mapped}>{(map) => <Result {...map} />}</Loaded>}
      <small>
        The test uses the current configuration and ignores unsaved changes. No message is sent.
      </small>
    </>
  );
}
