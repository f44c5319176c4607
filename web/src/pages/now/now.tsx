// SPDX-License-Identifier: Apache-2.0
// The start page: the health status, alerts, activity and connectors.
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { clearedAlertsIn } from '../../alert-rows.ts';
import { activeAlerts, notices } from '../../alerts.ts';
import { count } from '../../format.ts';
import { connectorHref, live, liveState, silentSince } from '../../live.ts';
import { useLoad } from '../../resource.ts';
import { param } from '../../router.ts';
import { Grid, Loaded, Section, Shape, Text } from '../../ui/index.ts';
import { badness, COLUMNS, connectorCard, sorted } from '../connectors/columns.tsx';
import { Jobs } from '../queue/jobs.tsx';
import { Alerts } from './alerts.tsx';
import { banner } from './banner.ts';
import { Cards } from './cards.tsx';
import './now.css';
import { SoundButton } from './sound.tsx';

const FOLD_AT = 20;

function Verdict() {
  const { tone, headline, detail } = banner(liveState.value, silentSince.value !== null);
  return (
    <div class="verdict" data-tone={tone}>
      <Shape tone={tone} />
      <div class="grow">
        <h1 aria-live="polite">
          <Text>{headline}</Text>
        </h1>
        <p>{detail}</p>
      </div>
      <div class="actions">
        <SoundButton />
        <a class="button" href="/events/report">
          Shift report
        </a>
      </div>
    </div>
  );
}

function Connectors() {
  const all = sorted(live.connectors.value, param('sort'));
  const rows = all.filter((connector, i) => i < FOLD_AT || badness(connector.condition) > 0);
  return (
    <Section title="Connectors">
      <Grid
        label="Connectors"
        columns={COLUMNS}
        card={connectorCard}
        rows={rows}
        id={(c) => c.connector}
        href={(c) => connectorHref(c.connector)}
        view={param('sort')}
      />
      {rows.length < all.length && (
        <a href="/connectors">and {count(all.length - rows.length)} more with no faults</a>
      )}
    </Section>
  );
}

/** They bring their forms along, so they are fetched only by an MTA that still needs them. */
function FirstSteps({ status }: { status: Api.Status }) {
  const steps = useLoad('first steps', () => import('./first-steps.tsx'));
  return <Loaded resource={steps}>{(module) => <module.FirstSteps status={status} />}</Loaded>;
}

export default function Overview() {
  const [dialog, show] = useState<ComponentChildren>(null);
  const status = live.status.value;
  const cleared = clearedAlertsIn(live.attention.value);
  return (
    <>
      <Verdict />
      <Jobs />
      {status && (
        <div class="stack">
          <Alerts title="Active alerts" alerts={activeAlerts.value} foldAt={8} show={show} />
          <Alerts title="Notices" alerts={notices.value} foldAt={5} show={show} />
          {!live.connectors.value.length && <FirstSteps status={status} />}
          <Cards status={status} />
          {live.connectors.value.length > 0 && <Connectors />}
          <Alerts title="Recently cleared" alerts={cleared} foldAt={3} show={show} />
        </div>
      )}
      {dialog}
    </>
  );
}
