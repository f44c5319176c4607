// SPDX-License-Identifier: Apache-2.0
// Every change of the configuration passes this dialog: dry run, Apply, Undo.
import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { asApiError, call, type ApiError } from '../../api';
import { nameOf, plural, type Query } from '../../format';
import { useLoad } from '../../resource';
import {
  attempt,
  Checkbox,
  Copy,
  Dialog,
  Empty,
  Notice,
  Skeleton,
  TextField,
  toast,
} from '../../ui';
import {
  Impact,
  losesPassword,
  movable,
  notReverted,
  QueuedMail,
  Refusal,
  Routing,
  SheetReport,
  Warnings,
} from './consequences';
import { Difference } from './difference';
import { RulePreviews } from './rule-preview';

export const ifMatch = (revision?: number) =>
  revision ? { 'If-Match': `"${revision}"` } : undefined;

interface ReviewProps {
  title: string;
  /** Sends the change: first as a dry run, then with the revision that the dry run saw. */
  change: (query: Query, seen?: number) => Promise<Api.ChangeResult>;
  /** The dry run is repeated when this changes. */
  question?: string;
  /** The same for the shell. */
  command: string;
  label?: string;
  /** The label of the button that closes it. */
  cancel?: string;
  danger?: boolean;
  /** Why it cannot be applied yet. */
  blocked?: string | false;
  /** Said if there is no difference. */
  nothing?: string;
  /** The text of a site file. */
  source?: string;
  /** For a form that marks its fields; the dialog then opens only when the dry run has answered. */
  onRefused?: (error: ApiError) => void;
  onApplied?: () => void;
  onClose: () => void;
  children?: ComponentChildren;
}

function tell(done: string, result: Api.ChangeResult, undo?: () => unknown): void {
  const [warning, ...more] = [...notReverted(result), ...result.warnings];
  if (!warning) toast(done, { ofPage: true, undo });
  else
    toast(`${done} Warning: ${warning}${more.length ? ` (and ${more.length} more)` : ''}`, {
      ofPage: true,
      tone: 'warn',
      seconds: 60,
      undo,
    });
}

/** What "Undo" would do, as the rest of a sentence. */
function undoText({ changes: [first, ...others], sheet }: Api.ChangeResult): string {
  if (!first || others.length)
    return `reverts the changes to ${plural(sheet?.changes ?? others.length + 1, 'object')}`;
  const name = `“${nameOf(first.object)}”`;
  const names = Object.keys(first.attributes);
  if (first.change === 'added') return `removes the new ${first.class} ${name}`;
  if (first.change === 'removed') return `restores the ${first.class} ${name}`;
  const what = names.length > 3 ? plural(names.length, 'attribute') : names.join(', ');
  return `reverts the change to ${what} in ${name}`;
}

function tellApplied(result: Api.ChangeResult): void {
  async function undo() {
    const back = await call('POST /v1/revisions/{id}/revert', { path: { id: result.revision } });
    tell(back.changes.length ? 'Reverted.' : 'Nothing was changed.', back);
  }
  if (!result.changes.length) tell('Nothing was changed.', result);
  else if (losesPassword(result)) tell('Applied.', result);
  else tell(`Applied. Undo ${undoText(result)}.`, result, undo);
}

function useReview({ change, question = '', onRefused, onApplied, onClose }: ReviewProps) {
  const [overtaken, setOvertaken] = useState(0);
  const dry = useLoad(`${overtaken} ${question}`, () => change({ 'dry-run': true }));
  const plan = dry.error || dry.loading ? undefined : dry.data;
  const [open, setOpen] = useState(!onRefused);
  useEffect(() => {
    if (dry.error) onRefused?.(dry.error);
    if (!dry.loading) setOpen(true);
  }, [dry.error, dry.loading]);
  async function apply(comment: string, ids: Api.Id[]) {
    // Never apply a change whose impact the user has not seen.
    const condition = plan?.harms ? { 'if-revision': plan.revision } : { 'if-no-impact': true };
    const result = await change({ comment, ...condition }, plan?.revision).catch(
      (error: unknown) => {
        if (asApiError(error).status !== 412) throw error;
      },
    );
    if (!result || result.withheld) return setOvertaken(overtaken + 1);
    onClose();
    onApplied?.();
    tellApplied(result); // on the page to which onApplied() has led
    if (!ids.length) return;
    await attempt(async () => {
      await call('POST /v1/queue/orders', { body: { action: 'reroute', ids, comment } });
      toast(`Rerouting ${plural(ids.length, 'message')}; see Queues.`);
    });
  }
  return { dry, plan, open, overtaken, apply };
}

export function Review(props: ReviewProps) {
  const {
    title,
    label = 'Apply',
    nothing = 'There are no changes to apply',
    blocked,
    onClose,
  } = props;
  const { dry, plan, open, overtaken, apply } = useReview(props);
  const [comment, setComment] = useState('');
  const [reroute, setReroute] = useState(false);
  const ids = movable(plan);
  const empty = plan?.changes.length === 0;
  if (!open) return null;
  return (
    <Dialog
      wide
      title={title}
      cancel={props.cancel}
      onClose={onClose}
      footer={<Copy label="Copy as x400ctl" text={props.command} />}
      submit={{
        label,
        kind: props.danger || plan?.harms ? 'danger' : 'primary',
        need: 'configure',
        disabled: blocked || !plan || (empty && nothing),
        run: () => apply(comment, reroute ? ids : []),
      }}
    >
      {overtaken > 0 && (
        <Notice tone="warn">
          Not applied: the configuration has changed in the meantime. Review the change again.
        </Notice>
      )}
      {props.children}
      {dry.loading && <Skeleton />}
      <Refusal error={dry.error} source={props.source} />
      {plan && <Impact plan={plan} />}
      {plan?.sheet && <SheetReport sheet={plan.sheet} />}
      {plan && <Warnings plan={plan} />}
      {empty && <Empty title={nothing} />}
      <RulePreviews previews={plan?.['rule-previews']} />
      {plan && !blocked && <Difference changes={plan.changes} total={plan.sheet?.changes} />}
      <Routing routing={plan?.routing} />
      <QueuedMail queued={plan?.queued} />
      {ids.length > 0 && (
        <Checkbox
          label={`Reroute ${plural(ids.length, 'message')} with this change`}
          value={reroute}
          onChange={setReroute}
        />
      )}
      {!empty && !dry.error && (
        <TextField
          label="Comment"
          placeholder="Reason for the change, saved with the revision"
          maxLength={500}
          value={comment}
          onChange={setComment}
        />
      )}
    </Dialog>
  );
}

export function RevertDialog({ id, onClose }: { id: number; onClose: () => void }) {
  return (
    <Review
      title={`Revert #${id}`}
      label={`Revert #${id}`}
      nothing="There is nothing to revert"
      command={`x400ctl revision revert ${id}`}
      onClose={onClose}
      change={(query, seen) =>
        call('POST /v1/revisions/{id}/revert', { path: { id }, query, headers: ifMatch(seen) })
      }
    />
  );
}
