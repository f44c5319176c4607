// SPDX-License-Identifier: Apache-2.0
// The property pages of an object, for every page that shows one.
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { ApiError } from '../../api.ts';
import { nameOf, plural } from '../../format.ts';
import { whyNot } from '../../session.ts';
import { Button, Copy, Facts, Loaded, Notice, Section, Text } from '../../ui/index.ts';
import { useObject } from '../changes/change.ts';
import { ReviewEdit } from '../changes/edit.tsx';
import { History } from '../changes/history.tsx';
import { ChangedNotice } from './conflict.tsx';
import { draftBase, draftOf, fieldErrors, type Draft } from './draft.ts';
import { Form, showFirstError, type TabbedProps } from './form.tsx';
import { attributesOf, useSchema } from './schema.ts';
import { asYaml, ownValues, setCommand } from './values.ts';

interface PropertiesProps extends TabbedProps {
  dn: Api.Dn;
  /** Further buttons beside Review; they get the unsaved changes. */
  actions?: (draft: Api.Attributes) => ComponentChildren;
}

interface Edited {
  object: Api.DirectoryObject;
  schema: Api.ClassSchema;
  draft: Draft;
}

const draftYaml = ({ object, draft, schema }: Edited) =>
  asYaml(object.dn, { ...ownValues(object), ...draft.changes }, schema);

function Details({ object }: Pick<Edited, 'object'>) {
  return (
    <>
      <Facts
        facts={{
          Class: String(object.object.class),
          DN: (
            <>
              <Text>{object.dn}</Text> <Copy text={object.dn} />
            </>
          ),
        }}
      />
      <Section title="Revisions">
        <History object={object.dn} />
      </Section>
    </>
  );
}

function Removed(edited: Edited) {
  const yaml = draftYaml(edited);
  return (
    <>
      <Notice
        tone="bad"
        actions={
          <>
            <Copy label="Copy as YAML" text={yaml} />
            <Button small onClick={edited.draft.discard}>
              Discard
            </Button>
          </>
        }
      >
        This object was deleted while you were editing it. Your unsaved draft is shown here.
      </Notice>
      <pre class="card">
        <Text lines>{yaml}</Text>
      </pre>
      <History object={edited.object.dn} />
    </>
  );
}

function Editor({
  actions,
  reload,
  schema,
  ...form
}: Omit<PropertiesProps, 'dn'> & Edited & { reload: () => void }) {
  const { object, draft, href } = form;
  const [reviewing, setReviewing] = useState(false);
  const changed = Object.keys(draft.changes).length;
  function refused(error: ApiError) {
    const errors = fieldErrors(error, object.dn);
    if (!errors) return;
    draft.mark(errors);
    setReviewing(false);
    showFirstError(errors, attributesOf(schema), href);
  }
  function applied() {
    draft.discard();
    reload();
  }
  const bar = (
    <>
      <Button
        type="submit"
        form="properties"
        kind="primary"
        need="configure"
        disabled={!changed && 'There are no changes to save'}
      >
        Review and save
      </Button>
      {changed > 0 && <Button onClick={draft.discard}>Discard</Button>}
      {actions?.(draft.changes)}
      <span class="dim" role="status">
        {changed ? plural(changed, 'unsaved change') : whyNot('configure')}
      </span>
      <div class="actions">
        {changed > 0 && (
          <Copy label="Copy as x400ctl" text={() => setCommand(object.dn, draft.changes, schema)} />
        )}
        <Copy label="Copy as YAML" text={() => draftYaml({ object, draft, schema })} />
      </div>
    </>
  );
  return (
    <>
      {changed > 0 && !reviewing && draft.base?.revision !== object.revision && (
        <ChangedNotice dn={object.dn} />
      )}
      <Form
        {...form}
        attributes={attributesOf(schema)}
        bar={bar}
        details={<Details object={object} />}
        onSubmit={() => setReviewing(changed > 0)}
      />
      {reviewing && (
        <ReviewEdit
          title={`Change “${nameOf(object.dn)}”`}
          base={draft.base ?? object}
          values={draft.changes}
          onRefused={refused}
          onApplied={applied}
          onClose={() => setReviewing(false)}
        />
      )}
    </>
  );
}

function PropertiesOf({ dn, ...rest }: PropertiesProps) {
  const classes = useSchema();
  const loaded = useObject(dn);
  const gone = loaded.error?.status === 404;
  const object = (gone ? undefined : loaded.data) ?? draftBase(dn);
  const schema = classes.data?.[String(object?.object.class)];
  if (!object || !schema) {
    // What the embedding page knows by itself is worth most while x400d is lost.
    if (loaded.error?.outage && rest.before?.[0]) return <>{rest.before[0].content}</>;
    return (
      <>
        <Loaded<unknown> resource={object ? classes : loaded}>{() => null}</Loaded>
        {gone && <History object={dn} />}
      </>
    );
  }
  const edited = { object, schema, draft: draftOf(dn, schema, object) };
  return gone ? <Removed {...edited} /> : <Editor {...rest} {...edited} reload={loaded.reload} />;
}

export const Properties = (props: PropertiesProps) => <PropertiesOf key={props.dn} {...props} />;
