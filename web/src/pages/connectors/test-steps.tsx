// SPDX-License-Identifier: Apache-2.0
// How far a test has got, while it runs and afterwards.
import { State, Text } from '../../ui/index.ts';

const STAGES = {
  TCP: ['names', 'TCP'],
  TLS: ['TLS'],
  Transport: ['transport'],
  Session: ['session'],
  RTSE: ['presentation', 'ACSE', 'RTSE'],
  'MTA bind': ['MTA'],
};

/** So many stages have passed while a test waits for this. */
const PASSED = { names: 0, TCP: 0, TLS: 1, transport: 2, bind: 3, release: 3 };
const TONES = { ok: 'ok', failed: 'bad', waiting: 'busy', 'not reached': 'off' } as const;

interface Props {
  ping?: Api.Ping;
  /** The last that was seen. */
  progress?: Api.PingProgress;
}

function stageWord(stage: number, { ping, progress }: Props): keyof typeof TONES {
  const { refused, steps = [] } = ping ?? progress ?? {};
  const awaited = progress?.['waits-for'] ?? 'TCP';
  const failed = Object.values(STAGES).findIndex((layers) => layers.includes(refused?.layer ?? ''));
  if (failed >= 0) return stage < failed ? 'ok' : stage === failed ? 'failed' : 'not reached';
  if (!refused && (ping || awaited === 'release')) return 'ok';
  // A silence names no layer, so only what was seen to work is known.
  const connected = steps.some((step) => step.result === 'connected');
  const passed = Math.max(PASSED[awaited], connected && awaited !== 'TLS' ? PASSED.transport : 0);
  if (stage < passed) return 'ok';
  return !refused && (stage === passed || awaited === 'bind') ? 'waiting' : 'not reached';
}

export function Stages(props: Props) {
  const { steps = [] } = props.ping ?? props.progress ?? {};
  const withTls =
    props.progress?.['waits-for'] === 'TLS' || steps.some((step) => step.layer === 'TLS');
  return (
    <ol class="test-stages">
      {Object.keys(STAGES).map((name, stage) => {
        if (name === 'TLS' && !withTls) return null;
        const word = stageWord(stage, props);
        return (
          <li key={name}>
            <State tone={TONES[word]}>{name}</State>
            <span class="dim">{word}</span>
          </li>
        );
      })}
    </ol>
  );
}

export const stepTime = ({ 'after-s': seconds }: Api.PingStep): string =>
  seconds < 1 ? `${Math.max(1, Math.round(seconds * 1000))} ms` : `${seconds.toFixed(1)} s`;

/** The text of `refused` is shown elsewhere. */
export function Steps({ steps = [], refused }: Partial<Api.Ping>) {
  const words = ({ layer, detail, result }: Api.PingStep) =>
    `${layer}${detail?.remote ? ` to ${detail.remote}` : ''}: ${result === refused?.text ? 'failed' : result}`;
  if (!steps.length) return null;
  return (
    <table class="test-steps" aria-label="Steps">
      <thead>
        <tr>
          <th class="numeric">Elapsed</th>
          <th>Step</th>
        </tr>
      </thead>
      <tbody>
        {steps.map((step, i) => (
          <tr key={i}>
            <td class="numeric">{stepTime(step)}</td>
            <td>
              <Text>{words(step)}</Text>
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

export function doing({ 'waits-for': awaited, peer }: Api.PingProgress): string {
  return {
    names: `looking up ${peer}`,
    TCP: `connecting to ${peer}`,
    TLS: 'waiting for the TLS handshake',
    transport: 'waiting for the transport connection',
    bind: 'waiting for the bind response',
    release: 'releasing the association',
  }[awaited];
}
