// SPDX-License-Identifier: Apache-2.0
// Every change of the configuration passes this dialog: dry run, Apply, Undo.
import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { asApiError, call, type ApiError } from '../../api.ts';
import { nameOf, plural } from '../../format.ts';
import { useLoad } from '../../resource.ts';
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
} from '../../ui/index.ts';
import { ChangedNotice } from '../directory/conflict.tsx';
import { same } from '../directory/values.ts';
import { begin, preview } from '../queue/jobs.tsx';
import { changeOf, sendChange, type Change } from './change.ts';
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
} from './consequences.tsx';
import { Difference } from './difference.tsx';
import { RulePreviews } from './rule-preview.tsx';

export interface ReviewProps {
  title: string;
  /** A function is called before each dry run. What is applied is what the dry run has sent. */
  change: Change | (() => Promise<Change>);
  /** For a function: the dry run is repeated when this changes. */
  question?: string;
  /** The same for the shell. */
  command: string;
  label?: string;
  /** The label of the button that closes it. */
  cancel?: string;
  danger?: boolean;
  /** Why it cannot be applied yet. */
  blocked?: string | false;
  /** What happens beyond the configuration, so that a revert cannot undo it. */
  irreversible?: string | false;
  /** Said if there is no difference. */
  nothing?: string;
  /** The text of a site file. */
  source?: string;
  /** For a form that marks its fields; the dialog then opens only when the dry run has answered. */
  onRefused?: (error: ApiError) => void;
  onApplied?: (result: Api.ChangeResult) => void;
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

function tellApplied(result: Api.ChangeResult, irreversible: boolean): void {
  async function undo() {
    const back = await call('POST /v1/revisions/{id}/revert', { path: { id: result.revision } });
    tell(back.changes.length ? 'Reverted.' : 'Nothing was changed.', back);
  }
  if (!result.changes.length) tell('Nothing was changed.', result);
  else if (irreversible || losesPassword(result)) tell('Applied.', result);
  else tell(`Applied. Undo ${undoText(result)}.`, result, undo);
}

const effectOf = ({ changes, harms, sheet }: Api.ChangeResult) => [changes, harms, sheet];

/** A colleague's change is no conflict as long as ours has the effect that was reviewed. */
async function applyAsReviewed(sent: Change, plan: Api.ChangeResult, comment: string) {
  for (let revision = plan.revision; ;) {
    const result = await sendChange(sent, { comment, 'if-revision': revision });
    if (!result.withheld) return result;
    if (result.revision === revision || !same(effectOf(result), effectOf(plan))) return;
    revision = result.revision;
  }
}

function useReview({ change, question, irreversible, onRefused, onApplied, onClose }: ReviewProps) {
  // `dn` is set if the object itself has changed.
  const [overtaken, setOvertaken] = useState<{ revision: number; dn?: Api.Dn }>();
  const asked = question ?? JSON.stringify({ ...change, raw: undefined });
  // No mail is left behind if the page goes on to delete it.
  const told = (result: Api.ChangeResult) => ({
    ...result,
    warnings: result.warnings.filter(
      (text) => !(irreversible && result['left-behind']?.includes(text)),
    ),
  });
  const dry = useLoad(`${overtaken?.revision} ${asked}`, async () => {
    const sent = typeof change === 'function' ? await change() : change;
    return { sent, plan: told(await sendChange(sent, { 'dry-run': true })) };
  });
  const { sent, plan } = (!dry.error && !dry.loading && dry.data) || {};
  const [open, setOpen] = useState(!onRefused);
  useEffect(() => {
    if (dry.error) onRefused?.(dry.error);
    if (!dry.loading) setOpen(true);
  }, [dry.error, dry.loading]);
  async function apply(comment: string, ids: Api.Id[]) {
    if (!sent || !plan) return;
    let dn: Api.Dn | undefined;
    const result = await applyAsReviewed(sent, plan, comment).catch((error: unknown) => {
      if (asApiError(error).status !== 412) throw error;
      dn = sent.path?.dn?.toString();
    });
    if (!result) return setOvertaken({ revision: plan.revision, dn });
    onClose();
    onApplied?.(result);
    tellApplied(told(result), Boolean(irreversible)); // on the page to which onApplied() has led
    if (!ids.length) return;
    const action = 'reroute';
    await attempt(async () => begin({ action, comment }, await preview({ action, ids })));
  }
  return { dry, sent, plan, open, overtaken, apply };
}

export function Review(props: ReviewProps) {
  const { title, label = 'Apply', blocked, onClose } = props;
  const nothing = props.nothing ?? 'There are no changes to apply';
  const { dry, sent, plan, open, overtaken, apply } = useReview(props);
  const [comment, setComment] = useState('');
  const [reroute, setReroute] = useState(false);
  const ids = movable(plan);
  const reverts = sent?.route === 'POST /v1/revisions/{id}/revert';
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
      {overtaken && (
        <ChangedNotice dn={overtaken.dn}>
          Your change was not applied. Review it again.
        </ChangedNotice>
      )}
      {props.children}
      {props.irreversible && <Notice tone="bad">{props.irreversible}</Notice>}
      {dry.loading && <Skeleton />}
      <Refusal error={dry.error} source={props.source} />
      {plan && <Impact plan={plan} reverts={reverts} />}
      {plan?.sheet && <SheetReport sheet={plan.sheet} />}
      {plan && <Warnings plan={plan} reverts={reverts} />}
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
      change={changeOf('POST /v1/revisions/{id}/revert', { path: { id } })}
    />
  );
}
