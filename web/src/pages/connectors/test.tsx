// SPDX-License-Identifier: Apache-2.0
// Test connection: opens an association, binds, releases it, and shows how far it got.
import { useEffect, useState } from 'preact/hooks';
import { asApiError, call, type ApiError } from '../../api.ts';
import { nameOf } from '../../format.ts';
import { live } from '../../live.ts';
import { Button, Dialog, ErrorNotice, Facts, Notice, State, Text, toast } from '../../ui/index.ts';
import { sameDn } from '../directory/names.ts';
import { downloadTestTrace, TRACE_RIGHTS } from '../traces/files.ts';
import { act } from './actions.tsx';
import { fieldHref } from './links.ts';
import { RefusalFacts, usePeerEvent } from './refusal.tsx';
import { doing, Stages, Steps, stepTime } from './test-steps.tsx';

type Draft = Api.PingRequest['draft'];
interface Outcome {
  progress?: Api.PingProgress;
  ping?: Api.Ping;
  error?: ApiError;
}

/** A test may take half a minute, and a browser has only six connections. */
const AT_ONCE = 3;
const PROGRESS_MS = 300;

function Agreed({ ping }: { ping: Api.Ping }) {
  const opened = ping.steps.find((step) => step.result === 'opened');
  const { mode, dialogue, checkpoint, window } = opened?.detail ?? {};
  const tls = ping.steps.find((step) => step.layer === 'TLS')?.detail;
  return (
    <Facts
      facts={{
        Connection: `${ping.local} to ${ping.peer}`,
        'Time to connect': opened && stepTime(opened),
        Negotiated: `${mode}, ${dialogue}, checkpoints of ${checkpoint} KiB, window ${window}`,
        TLS: tls ? `${tls.version}, ${tls.cipher}` : 'none (the connection is not encrypted)',
        Certificate: tls && `${tls.subject}, issued by ${tls.issuer}`,
      }}
    />
  );
}

function Result({
  dn,
  draft,
  progress,
  ping,
  error,
  onClose,
}: Outcome & { dn: Api.Dn; draft?: Draft; onClose: () => void }) {
  const peer = String(
    draft?.['remote-mta-name'] ??
      live.connectorsByDn.peek()[dn]?.['remote-mta-name'] ??
      'the remote MTA',
  );
  const peerEvent = usePeerEvent(peer, ping);
  if (error) return <ErrorNotice error={error} />;
  if (!ping)
    return (
      <div class="stack">
        <Notice tone="busy">
          <Text>{`Connecting to ${peer}${progress ? `: ${doing(progress)}` : ''}…`}</Text>
        </Notice>
        <Stages progress={progress} />
        <Steps steps={progress?.steps} />
      </div>
    );
  const { refused } = ping;
  const href = (field: string) => (draft ? `#${field}` : fieldHref(dn, field));
  return (
    <div class="stack">
      <Notice tone={refused ? 'bad' : 'ok'}>
        <strong>
          <Text>
            {ping.summary ?? refused?.summary ?? `The test passed: ${peer} accepted the connection`}
          </Text>
        </strong>
      </Notice>
      {ping.warning && <Notice tone="warn">{ping.warning}</Notice>}
      <Stages ping={ping} progress={progress} />
      {refused ? (
        <RefusalFacts refusal={refused} href={href} onFollow={onClose} peerEvent={peerEvent} />
      ) : (
        <Agreed ping={ping} />
      )}
      <Steps {...ping} />
    </div>
  );
}

const isOver = (outcome?: Outcome) => Boolean(outcome?.ping ?? outcome?.error);

function useTests(dns: readonly Api.Dn[], draft: Draft, round: number) {
  const [outcomes, setOutcomes] = useState<Record<Api.Dn, Outcome>>({});
  useEffect(() => {
    const abort = new AbortController();
    const { signal } = abort;
    const left = dns.values();
    const tag = crypto.getRandomValues(new Uint32Array(2)).join('-');
    function note(dn: Api.Dn, update: Outcome) {
      if (!signal.aborted) setOutcomes((old) => ({ ...old, [dn]: { ...old[dn], ...update } }));
    }
    async function work() {
      for (const connector of left) {
        const outcome = await call('POST /v1/ping', {
          body: { connector, draft, tag },
          signal,
        }).then(
          (ping) => ({ ping }),
          (error) => ({ error: asApiError(error) }),
        );
        if (signal.aborted) return;
        note(connector, outcome);
      }
    }
    async function watch() {
      while (!signal.aborted) {
        await new Promise((resolve) => setTimeout(resolve, PROGRESS_MS));
        // What goes wrong is told by the test's own answer.
        for (const progress of await call('GET /v1/pings', { signal }).catch(() => [])) {
          const dn = dns.find((each) => sameDn(each, progress.connector));
          if (dn && progress.tag === tag) note(dn, { progress });
        }
      }
    }
    setOutcomes({});
    void Promise.all(Array.from({ length: AT_ONCE }, work)).then(() => abort.abort());
    void watch();
    return () => abort.abort();
  }, [round]);
  return outcomes;
}

function progressText(outcome?: Outcome): string {
  if (outcome?.ping) return 'passed';
  return `${outcome?.progress ? doing(outcome.progress) : 'connecting'}…`;
}

function Summary({ dn, outcome }: { dn: Api.Dn; outcome?: Outcome }) {
  const why = outcome?.error?.message ?? outcome?.ping?.refused?.summary;
  return (
    <summary>
      <State tone={!isOver(outcome) ? 'busy' : why ? 'bad' : 'ok'}>
        <Text>{nameOf(dn)}</Text>
      </State>{' '}
      <Text>{why ?? progressText(outcome)}</Text>
    </summary>
  );
}

function TestWithTrace({ connector, draft }: { connector?: Api.Dn; draft?: Draft }) {
  async function run() {
    if (await downloadTestTrace({ connector, draft }))
      toast('The trace of the test was downloaded. Open it with Wireshark or x400dump.');
    else toast('There is no trace, because no TCP connection was established.', { tone: 'off' });
  }
  return (
    <Button need={TRACE_RIGHTS} title="Test again and download a protocol trace" onClick={run}>
      Test with trace
    </Button>
  );
}

/** Tests as soon as it is shown. */
export function TestDialog({
  dns,
  draft,
  onClose,
}: {
  dns: readonly Api.Dn[];
  draft?: Draft;
  onClose: () => void;
}) {
  const [round, setRound] = useState(0);
  const outcomes = useTests(dns, draft, round);
  const result = (dn: Api.Dn) => <Result key={dn} {...{ dn, draft, onClose }} {...outcomes[dn]} />;
  const failing = draft ? [] : dns.filter((dn) => live.connectorsByDn.value[dn]?.failure);
  const footer = (
    <>
      {failing.length > 0 && (
        <Button need="operate" title="Skip the retry delay" onClick={() => act('open', failing)}>
          Retry sending
        </Button>
      )}
      <Button
        disabled={dns.some((dn) => !isOver(outcomes[dn]))}
        onClick={() => setRound(round + 1)}
      >
        Test again
      </Button>
      {dns.length === 1 && <TestWithTrace connector={dns[0]} draft={draft} />}
    </>
  );
  const title =
    dns.length > 1 ? `Test of ${dns.length} connectors` : `Test of “${dns.map(nameOf).join()}”`;
  return (
    <Dialog
      wide
      title={draft ? `${title}, not saved yet` : title}
      onClose={onClose}
      footer={footer}
    >
      {dns.length === 1
        ? dns.map(result)
        : dns.map((dn) => (
            <details key={dn} class="test-one">
              <Summary dn={dn} outcome={outcomes[dn]} />
              {result(dn)}
            </details>
          ))}
    </Dialog>
  );
}

/** `draft`: changes that are not saved, or all attributes of a new connector. */
export function TestConnection({ dn, draft }: { dn: Api.Dn; draft?: Draft }) {
  const [open, setOpen] = useState(false);
  const changes = Object.keys(draft ?? {}).length ? draft : undefined;
  return (
    <>
      <Button need={changes ? 'configure' : 'operate'} onClick={() => setOpen(true)}>
        Test connection
      </Button>
      {open && <TestDialog dns={[dn]} draft={changes} onClose={() => setOpen(false)} />}
    </>
  );
}
