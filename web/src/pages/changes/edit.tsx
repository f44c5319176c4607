// SPDX-License-Identifier: Apache-2.0
// The two ways into a review: edits of an object, and a dialog that first asks for a few values.
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { ApiError } from '../../api.ts';
import { Dialog } from '../../ui/index.ts';
import { ChangedNotice, Conflict, threeWays, type Side } from '../directory/conflict.tsx';
import { errorsOf } from '../directory/draft.ts';
import { useSchema } from '../directory/schema.ts';
import { ownValues, same, setCommand } from '../directory/values.ts';
import { changeOf, useObject, type Change } from './change.ts';
import { Review, type ReviewProps } from './review.tsx';

interface EditProps extends Omit<ReviewProps, 'change' | 'command'> {
  /** The object as it was shown when the editing began. */
  base: Api.DirectoryObject;
  values: Api.Attributes;
  /** For values that need another route than PATCH. */
  change?: (body: Api.Attributes) => Change | undefined;
  command?: string;
}

/** If a colleague has changed the object since `base`, the user decides between their values. */
export function ReviewEdit({ base, values, change, children, ...review }: EditProps) {
  const { dn } = base;
  const schema = useSchema().data?.[String(base.object.class)];
  const present = useObject(dn);
  // A choice holds only against the revision for which it was made.
  const [choices, setChoices] = useState<Record<string, Side>>({});
  if (!schema || present.loading) return null;
  const object = present.data ?? base;
  const version = object.revision;
  const choice = (name: string) => choices[`${version} ${name}`];
  const lines = threeWays(base, object, values, schema);
  const meeting = lines.filter(({ meets }) => meets);
  const body = Object.fromEntries(
    Object.entries(values)
      .filter(([name]) => choice(name) !== 'theirs')
      .map(([name, value]) => [name, lines.find((line) => line.name === name)?.merged ?? value]),
  );
  const request = change?.(body) ?? changeOf('PATCH /v1/objects{dn}', { path: { dn }, body });
  return (
    <Review
      {...review}
      label={lines.length && !meeting.length ? 'Merge and apply' : review.label}
      change={{ ...request, version }}
      blocked={meeting.some(({ name }) => !choice(name)) && 'Resolve the conflicts first'}
      command={review.command ?? setCommand(dn, body, schema)}
      onRefused={(error) => (error.status === 412 ? present.reload() : review.onRefused?.(error))}
    >
      {lines.length > 0 && (
        <>
          <ChangedNotice dn={dn}>
            {meeting.length > 0 &&
              'Choose their value or yours for each setting that you both changed.'}
          </ChangedNotice>
          <Conflict
            {...{ lines, schema, choice }}
            onChoose={(name, side) => setChoices({ ...choices, [`${version} ${name}`]: side })}
          />
        </>
      )}
      {children}
    </Review>
  );
}

type Errors = Record<string, string | undefined>;

interface FormProps {
  /** The attributes that have a field. The first also shows errors that concern none of them. */
  fields: string[];
  /** Why the values cannot be reviewed yet. */
  disabled?: string | false;
  /** Mistakes that are shown at their fields instead of a review. */
  mistakes?: Errors;
  wide?: boolean;
  footer?: ComponentChildren;
  children: (errors: Errors) => ComponentChildren;
}

function errorAtField(refusal: ApiError, fields: string[]): Errors {
  const { object, attribute, message } = errorsOf(refusal)[0] ?? { message: refusal.message };
  const field = attribute || (object ? 'name' : (refusal.body.where ?? ''));
  if (fields.includes(field)) return { [field]: message };
  return { [fields[0] ?? '']: attribute ? `${attribute}: ${message}` : message };
}

/** Asks for values, reviews the change, and returns to the fields if x400d refuses it. */
export function ChangeDialog(
  props: FormProps & (Omit<ReviewProps, 'children'> | Omit<EditProps, 'children'>),
) {
  const { fields, disabled, mistakes = {}, wide, footer, children, ...review } = props;
  const [errors, setErrors] = useState<Errors>({});
  const [reviewing, setReviewing] = useState(false);
  // The fields began with these values, so later versions of the object are conflicts.
  const [base] = useState('base' in review ? review.base : undefined);
  function onRefused(refusal: ApiError) {
    if (refusal.outage) return;
    setErrors(errorAtField(refusal, fields));
    setReviewing(false);
  }
  function run() {
    setErrors(mistakes);
    setReviewing(!Object.values(mistakes).some(Boolean));
  }
  if (reviewing && base && 'base' in review) {
    const own = ownValues(base);
    const edited = Object.entries(review.values).filter(([name, value]) => !same(value, own[name]));
    return <ReviewEdit {...review} {...{ base, onRefused }} values={Object.fromEntries(edited)} />;
  }
  if (reviewing && !('base' in review)) return <Review {...review} onRefused={onRefused} />;
  return (
    <Dialog
      {...{ wide, footer }}
      title={review.title}
      onClose={review.onClose}
      submit={{ label: 'Review and save', need: 'configure', disabled, run }}
    >
      {/* Only typing: drawing a checkbox or menu again before its change event would reset it. */}
      <div class="stack" onInput={(event) => 'inputType' in event && setErrors({})}>
        {children(errors)}
      </div>
    </Dialog>
  );
}
