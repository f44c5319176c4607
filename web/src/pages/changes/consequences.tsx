// SPDX-License-Identifier: Apache-2.0
// The results of a dry run other than the diff: errors, impact, warnings and affected queued mail.
import { shortAddress } from '../../address.ts';
import type { ApiError } from '../../api.ts';
import { count, nameOf, plural } from '../../format.ts';
import { ErrorNotice, Notice, Text } from '../../ui/index.ts';
import { errorsOf } from '../directory/draft.ts';
import { HIDDEN } from '../directory/values.ts';

const WARNINGS_SHOWN = 10;
const ROUTING_CHANGES_SHOWN = 4;

/** `source` is the text of a site file, whose wrong lines are then shown. */
export function Refusal({ error, source }: { error?: ApiError; source?: string }) {
  const errors = errorsOf(error);
  if (!errors.length) return <ErrorNotice error={error} />;
  const lines = source?.split('\n');
  return (
    <>
      <Notice tone="bad">
        {plural(Number(error?.body.count ?? errors.length), 'error')}. Nothing was changed.
      </Notice>
      {errors.map(({ line = 0, column, object, attribute, message, place }, at) => {
        const where =
          place?.replace('row', 'Row') ?? `Line ${line}${column ? `, column ${column}` : ''}`;
        const about = place ? [] : [nameOf(object), attribute];
        const text = lines?.[line - 1]
          ?.trimEnd()
          .slice(0, 300)
          .replace(/(passw[^:]*:).*/i, `$1 ${HIDDEN}`);
        return (
          <div key={at} class="changes-error">
            <p>
              {line > 0 && <b>{where}: </b>}
              <Text>{[...about, message].filter(Boolean).join(': ')}</Text>
            </p>
            {text && (
              <pre class="card">
                <Text>{text}</Text>
              </pre>
            )}
          </div>
        );
      })}
    </>
  );
}

export function notReverted(result: Api.ChangeResult): string[] {
  return (result['not-reverted'] ?? []).map(
    ({ object, attribute, why }) =>
      `Not reverted: ${attribute ? `${attribute} of ` : ''}${nameOf(object)}: ${why}.`,
  );
}

/** Revisions hold no passwords, so such a change cannot be taken back in full. */
export function losesPassword({ changes }: Api.ChangeResult): boolean {
  return changes.some(
    ({ attributes, 'renamed-to': isRenamed }) =>
      !isRenamed && Object.values(attributes).some(({ from }) => from === HIDDEN),
  );
}

interface PlanProps {
  plan: Api.ChangeResult;
  reverts: boolean;
}

/** A revert ends what a mistake has started, which x400d cannot tell from a new harm. */
export function Impact({ plan, reverts }: PlanProps) {
  if (!plan.harms) return null;
  return (
    <Notice tone={reverts ? 'warn' : 'bad'}>
      <p>
        <b>
          {reverts ? 'Check that you intend these effects.' : 'This change will cause problems.'}
        </b>
      </p>
      {plan.harms.map(({ text }) => (
        <p key={text}>
          <Text>{text.charAt(0).toUpperCase() + text.slice(1).replace(/[^?]$/u, '$&.')}</Text>
        </p>
      ))}
    </Notice>
  );
}

function RoutingLines(props: { title: string; lines?: Api.RoutingChange[]; notListed?: number }) {
  const { title, lines = [], notListed = 0 } = props;
  if (lines.length + notListed === 0) return null;
  const paragraphs = lines.map(({ text, warning }) => (
    <p key={text} class={warning && 'bad'}>
      <Text>{text}</Text>
    </p>
  ));
  const folded = paragraphs.slice(ROUTING_CHANGES_SHOWN);
  const unlisted = notListed > 0 && <small>and {count(notListed)} more</small>;
  return (
    <>
      <h3>{title}</h3>
      {paragraphs.slice(0, ROUTING_CHANGES_SHOWN)}
      {folded.length === 0 && unlisted}
      {folded.length > 0 && (
        <details>
          <summary>{count(folded.length + notListed)} more</summary>
          <div class="stack">
            {folded}
            {unlisted}
          </div>
        </details>
      )}
    </>
  );
}

/** Shows the routing diff: all mail whose route or backup route will change. */
export function Routing({ routing }: { routing?: Api.RoutingDiff }) {
  if (!routing) return null;
  return (
    <div class="card stack">
      <RoutingLines
        title="Routing changes"
        lines={routing.changes}
        notListed={routing['not-listed']}
      />
      <RoutingLines
        title="Backup route changes"
        lines={routing.backups}
        notListed={routing['backups-not-listed']}
      />
      {!routing.complete && (
        <small>The change is too large to examine all overlapping address spaces.</small>
      )}
    </div>
  );
}

/** What an import comes to, and what it passes over. */
export function SheetReport({ sheet }: { sheet: Api.SheetReport }) {
  const remarks = [...sheet['not-taken'], ...sheet.remarks];
  return (
    <>
      {sheet.changes > 0 && (
        <p>
          <b>{`${plural(sheet.rows, 'row')}: ${sheet.summary}.`}</b>
        </p>
      )}
      {sheet.assumed && (
        <Notice tone="warn">
          <Text>{sheet.assumed}</Text>
        </Notice>
      )}
      {remarks.length > 0 && (
        <Notice tone="warn">
          {remarks.map((text) => (
            <p key={text}>
              <Text>{text}</Text>
            </p>
          ))}
        </Notice>
      )}
    </>
  );
}

/** Shows the general warnings. The harms at the start of `plan.warnings` are skipped. */
export function Warnings({ plan, reverts }: PlanProps) {
  const all = [...notReverted(plan), ...plan.warnings.slice(plan.harms?.length).map(nameOf)];
  if (losesPassword(plan)) all.unshift('The old password is not kept, so it cannot be restored.');
  if (
    reverts &&
    plan.changes.some(
      (one) => one.class === 'mailbox' && one.change === 'added' && !one['renamed-from'],
    )
  )
    all.push(
      'A restored mailbox gets back only the mail that was kept, not moved or deleted mail.',
    );
  if (!all.length) return null;
  return (
    <Notice tone="warn">
      {all.slice(0, WARNINGS_SHOWN).map((text) => (
        <p key={text}>
          <Text>{text}</Text>
        </p>
      ))}
      {all.length > WARNINGS_SHOWN && `and ${count(all.length - WARNINGS_SHOWN)} more`}
    </Notice>
  );
}

export function QueuedMail({ queued }: { queued?: Api.ChangedRoutes }) {
  if (!queued) return null;
  const listed = queued.routes.reduce((sum, route) => sum + route.count, 0);
  return (
    <div class="card stack">
      <h3>
        {queued.count ? plural(queued.count, 'queued message') : 'No queued message'} would be
        routed differently
      </h3>
      {queued.routes.map(({ from, to, count: all, sample }) => (
        <div key={`${from} ${to}`} class="changes-route">
          <p>
            {plural(all, 'message')}:{' '}
            <b>
              <Text>{nameOf(from)}</Text>
            </b>{' '}
            →{' '}
            {to ? (
              <b>
                <Text>{nameOf(to)}</Text>
              </b>
            ) : (
              <b class="bad">no route</b>
            )}
          </p>
          {sample.map(({ id, recipient, 'mts-id': mtsId }) => (
            <a key={id} href={`/queue/${id}`} target="message">
              <Text>{shortAddress(recipient ?? '')}</Text>{' '}
              <small>
                <Text>{mtsId.replace(/^.*;|\]$/g, '')}</Text>
              </small>
            </a>
          ))}
          {all > sample.length && <small>and {count(all - sample.length)} more</small>}
        </div>
      ))}
      {queued.count > listed && <small>{count(queued.count - listed)} more on other routes.</small>}
      {queued['not-examined'] > 0 && (
        <small>{count(queued['not-examined'])} further messages were not examined.</small>
      )}
    </div>
  );
}

/** Those that have a new route and would stay where they are; mail of a removed connector moves by itself. */
export function movable(plan?: Api.ChangeResult): Api.Id[] {
  const removed = (dn: Api.Dn) =>
    plan?.changes.some(({ change, object }) => change === 'removed' && object === dn);
  return (
    plan?.queued?.routes.filter(({ from, to }) => to && !removed(from)).flatMap(({ ids }) => ids) ??
    []
  );
}
