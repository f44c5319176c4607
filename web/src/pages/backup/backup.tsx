// SPDX-License-Identifier: Apache-2.0
// Making a backup of the store, when the last was made, and how to restore one.
import { useState } from 'preact/hooks';
import { isCleared, toneOf } from '../../alert-rows.ts';
import { apiUrl, call } from '../../api.ts';
import { now } from '../../clock.ts';
import { plural, size } from '../../format.ts';
import { live } from '../../live.ts';
import { useApi, useLoad } from '../../resource.ts';
import { iso } from '../../time.ts';
import {
  Button,
  Command,
  Copy,
  Loaded,
  Notice,
  PageHead,
  Section,
  startDownload,
  Text,
  Time,
} from '../../ui/index.ts';
import './backup.css';

/** A browser that has not asked for the file by then has been told not to. */
const BEGINS_WITHIN_MS = 15_000;

/** The backup that was asked for on this page. */
interface Asked {
  ms: Api.Instant;
  file: string;
}

async function begin(): Promise<Asked> {
  const ms = (await call('POST /v1/backup/prepare'))['time-ms'];
  const mta = live.status.peek()?.['mta-name'].replace(/[^\w-]/g, '_') ?? '';
  const file = `x400d-${mta}-${iso(ms).slice(0, 16).replace(':', '')}Z.tar`;
  startDownload(file, apiUrl('/v1/backup', { query: { partial: true } }));
  return { ms, file };
}

async function countDamaged(signal: AbortSignal): Promise<number> {
  let damaged = 0;
  let cursor;
  do {
    const part: Api.Checked = await call('POST /v1/store/check', { query: { cursor }, signal });
    damaged += part.damaged;
    cursor = part.next;
  } while (cursor);
  return damaged;
}

/**
 * A page cannot see whether the browser has saved a download, so only the user can record the
 * backup. It copies the store with any damage that it has, so the store is checked afterwards.
 */
function Finished({ asked, isRecorded }: { asked: Asked; isRecorded: boolean }) {
  const { data: damaged, error } = useLoad(asked.file, countDamaged);
  const record = () => call('POST /v1/backup/complete', { query: { 'store-only': true } });
  return (
    <>
      {!isRecorded && (
        <Notice tone="warn">
          <p>
            <Text>{asked.file}</Text> was sent to your browser. It counts as a backup only when you
            confirm that the browser has saved it.
          </p>
          <Button onClick={record}>The file is saved</Button>
        </Notice>
      )}
      {error ? (
        <Notice tone="warn">
          The store could not be checked: <Text>{error.message}</Text>
        </Notice>
      ) : damaged ? (
        <Notice tone="warn">
          {plural(damaged, 'message is', 'messages are')} damaged in both the store and this backup.
          Restoring the backup requires <code>--force</code>; <code>x400d --check</code> explains
          how to remove damaged messages.
        </Notice>
      ) : (
        <Notice tone={damaged === 0 ? 'ok' : 'busy'}>
          {damaged === 0 ? 'The store has no damaged messages.' : 'Checking the messages…'}
        </Notice>
      )}
    </>
  );
}

function Attempt({ attempt, last, asked }: Omit<Api.BackupState, 'possible'> & { asked?: Asked }) {
  if (asked && (attempt?.['time-ms'] ?? 0) < asked.ms)
    return now.value - asked.ms < BEGINS_WITHIN_MS ? (
      <Notice tone="busy">Starting the backup…</Notice>
    ) : (
      <Notice tone="bad">
        The backup was not downloaded. Check your browser’s downloads, and try again.
      </Notice>
    );
  if (attempt?.damage)
    return (
      <Notice tone="bad">
        The store is damaged, and so is the backup taken at <Time ms={attempt['time-ms']} />:{' '}
        <Text>{attempt.damage}</Text>. Keep your older backups, and run <code>x400d --check</code>.
      </Notice>
    );
  switch (attempt?.state) {
    case 'running':
      return (
        <Notice tone="busy">
          A backup has been in progress since <Time ms={attempt['time-ms']} />. Mail delivery is not
          affected.
        </Notice>
      );
    case 'broken':
      return (
        <Notice tone="bad">
          The backup started at <Time ms={attempt['time-ms']} /> was interrupted. Delete the
          incomplete file: it cannot be restored. Either the download was stopped, or the MTA needed
          the disk space for mail.
        </Notice>
      );
    default:
      return (
        <>
          {asked && <Finished asked={asked} isRecorded={(last?.['time-ms'] ?? 0) >= asked.ms} />}
          {attempt?.['not-compacted'] && (
            <Notice tone="warn">
              The last backup includes free space, which may contain deleted mail:{' '}
              <Text>{attempt['not-compacted']}</Text>.
            </Notice>
          )}
        </>
      );
  }
}

/** x400-backup reports its failures as alerts; the state of the last download does not show them. */
function BackupAlerts() {
  const alerts = live.attention.value.filter(
    (alert) => alert.rule.startsWith('backup') && !isCleared(alert),
  );
  return (
    <>
      {alerts.map((alert) => (
        <Notice key={alert.id} tone={toneOf(alert)}>
          <Text>{alert.summary ?? alert.text}</Text>
        </Notice>
      ))}
    </>
  );
}

function Last({ last }: Pick<Api.BackupState, 'last'>) {
  if (!last) return <Notice tone="warn">No backup has been recorded for this store.</Notice>;
  return (
    <p>
      The last complete backup was made at{' '}
      <strong>
        <Time ms={last['time-ms']} precision="minute" age />
      </strong>{' '}
      by <Text>{last.user}</Text>. Its size is {size(last.octets)}.
    </p>
  );
}

function Commands({ lines }: { lines: string[] }) {
  const text = lines.join('\n');
  return (
    <div class="card row">
      <pre class="grow">{text}</pre>
      <Copy text={text} />
    </div>
  );
}

function OfFiles({ file = 'x400d.tar' }: { file?: string }) {
  return (
    <div class="stack backup-text">
      <Section title="Contents">
        <p>
          A backup is a snapshot of the configuration, accounts, queues, mailboxes, archive,
          tracking records and events.{' '}
          <strong>It contains all passwords and messages unencrypted</strong>, so keep it where only
          administrators can read it.
        </p>
        <p>
          Node configuration files, keys, gateways and drop folders are not included. Run{' '}
          <Command>x400-backup save</Command> on the host to back up the whole site.
        </p>
        <p>
          To run it every night: <Command>systemctl enable --now x400-backup.timer</Command>
        </p>
      </Section>
      <Section title="Restoring a backup">
        <p>
          Copy the file to the host, or to the active node of a pair, and run the following command
          as root. The command stops and restarts the MTA. Truncated or damaged files are rejected.
        </p>
        <Commands lines={[`x400-backup restore ${file}`]} />
        <p>
          Messages that were queued when the backup was taken are sent again. Messages accepted
          after the backup are not restored. To inspect a backup without restoring it, see{' '}
          <a href="/help/x400d.8#BACKUP">the manual</a>.
        </p>
      </Section>
    </div>
  );
}

function OfDatabase() {
  return (
    <div class="stack backup-text">
      <Notice tone="off">
        The store is a PostgreSQL database. To back it up, run x400-backup as root on one of the
        nodes.
      </Notice>
      <Section title="Creating a backup">
        <Commands lines={['x400-backup save site.tar']} />
      </Section>
      <Section title="Restoring a backup">
        <Commands
          lines={[
            'systemctl stop x400d                    # on all nodes',
            'x400-backup restore site.tar x400d      # on one node',
            'systemctl start x400d                   # on all nodes',
          ]}
        />
      </Section>
    </div>
  );
}

export default function Backup() {
  const [asked, setAsked] = useState<Asked>();
  const state = useApi('GET /v1/backup/state', {}, { every: asked ? 1000 : 5000 });
  return (
    <>
      <PageHead title="Backup">
        {state.data?.possible && (
          <Button
            kind="primary"
            need={['configure', 'contents']}
            onClick={() => begin().then(setAsked)}
          >
            Download a backup
          </Button>
        )}
      </PageHead>
      <BackupAlerts />
      <Loaded resource={state}>
        {({ possible, last, attempt }) =>
          possible ? (
            <>
              <Attempt {...{ attempt, last, asked }} />
              <Last last={last} />
              <OfFiles file={asked?.file} />
            </>
          ) : (
            <OfDatabase />
          )
        }
      </Loaded>
    </>
  );
}
