// SPDX-License-Identifier: Apache-2.0
// What the AFTN tables make of an address, there and back, with the rows that decide.
import { useState } from 'preact/hooks';
import { nameOf } from '../../format.ts';
import { live } from '../../live.ts';
import { useApi } from '../../resource.ts';
import { Button, Loaded, State, Text, TextField } from '../../ui/index.ts';
import { objectHref } from './names.ts';
import './directory.css';

function Step({ title, step }: { title: string; step: Api.AftnMapStep }) {
  return (
    <tr>
      <th scope="row">{title}</th>
      <td>
        <div>
          {step.address ? <Text>{step.address}</Text> : <State tone="bad">cannot be mapped</State>}
        </div>
        <small>{step.why}</small>
      </td>
      <td>
        {step.rows.map(({ table, row }) => (
          <div key={table}>
            {table}: <Text>{row}</Text>
          </div>
        ))}
      </td>
    </tr>
  );
}

function Result({ direction, tables, there, back, symmetric }: Api.AftnMap) {
  return (
    <>
      <table class="directory-mapped" aria-label="Result">
        <thead>
          <tr>
            <th>Direction</th>
            <th>Address</th>
            <th>Matching rows {tables && <a href={objectHref(tables)}>({nameOf(tables)})</a>}</th>
          </tr>
        </thead>
        <tbody>
          <Step title={direction === 'to-amhs' ? 'To AMHS' : 'To AFTN'} step={there} />
          {back && <Step title="Reverse mapping" step={back} />}
        </tbody>
      </table>
      {back && !symmetric && (
        <State tone="warn">
          The mapping is not symmetric: a reply would not reach this address.
        </State>
      )}
    </>
  );
}

export function AftnMap({ first = '' }: { first?: string }) {
  const [address, setAddress] = useState(first);
  const [day, setDay] = useState('');
  const [query, setQuery] = useState<{ address: string; at?: string }>({ address: first });
  const mapped = useApi('GET /v1/aftn/map', query.address ? { query } : null, {
    on: [live.revision.value],
  });
  const wrong = mapped.error?.status === 400 ? mapped.error.message : undefined;
  const wrongDay = wrong?.match(/^at: (.*)/)?.[1];
  function submit(event: Event) {
    event.preventDefault();
    setQuery({ address: address.trim(), ...(day.trim() ? { at: day.trim() } : {}) });
  }
  return (
    <>
      <form class="route-question" onSubmit={submit}>
        <TextField
          label="AFTN or O/R address"
          placeholder="BAAAFTAA"
          spellcheck={false}
          error={wrongDay ? undefined : wrong}
          value={address}
          onChange={setAddress}
        />
        <TextField
          label="Effective date"
          placeholder="today"
          error={wrongDay}
          value={day}
          onChange={setDay}
        />
        <Button type="submit" kind="primary">
          Map
        </Button>
      </form>
      {query?.address && !wrong && (
        <Loaded resource={mapped}>{(map) => <Result {...map} />}</Loaded>
      )}
    </>
  );
}
