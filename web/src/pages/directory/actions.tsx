// SPDX-License-Identifier: Apache-2.0
// What can be done with a node of the directory as a whole.
import { nameOf } from '../../format.ts';
import { navigate } from '../../router.ts';
import { shellCommand } from '../../text.ts';
import { copy, type MenuItem } from '../../ui/index.ts';
import { changeOf, readObject } from '../changes/change.ts';
import { Review } from '../changes/review.tsx';
import { isPerson, LeaveDialog, type RemovalProps } from '../people/leave.tsx';
import { classRank, classWords, duplicateHref, fitsShape, newHref } from './names.ts';
import { canBeRenamed } from './rename.tsx';
import type { Schema } from './schema.ts';
import { asYaml, ownValues } from './values.ts';

/** undefined: a container. */
export function classOf(dn: Api.Dn, classes: Schema): string | undefined {
  const all = Object.entries(classes);
  // cn=Servers has the form of an mta-defaults' name, too.
  const leadsOn = (shape: string) =>
    fitsShape(dn, shape, true) && !shape.split('/')[dn.split('/').length - 1]?.endsWith('*');
  if (all.some(([, schema]) => leadsOn(schema['x-name']))) return;
  return all.find(([, schema]) => fitsShape(dn, schema['x-name']))?.[0];
}

/** One for each class that has a place below the node. */
export function newItems(dn: Api.Dn, classes: Schema): MenuItem[] {
  return Object.entries(classes)
    .filter(([, schema]) => fitsShape(dn, schema['x-name'], true))
    .sort(([a], [b]) => classRank(a) - classRank(b))
    .map(([name]) => ({
      label: `New ${classWords(name)}`,
      need: 'configure',
      run: () => navigate(newHref(name, dn)),
    }));
}

export function nodeItems(
  dn: Api.Dn,
  classes: Schema,
  onDelete: (dn: Api.Dn) => void,
  onRename: (dn: Api.Dn) => void,
): MenuItem[] {
  const className = classOf(dn, classes);
  const common = [...newItems(dn, classes), { label: 'Copy DN', run: () => copy(dn) }];
  if (!className) return common;
  return [
    ...common,
    { label: 'Copy as YAML', run: async () => copy(asYaml(dn, ownValues(await readObject(dn)))) },
    ...(canBeRenamed(className)
      ? [{ label: 'Rename…', need: 'configure' as const, run: () => onRename(dn) }]
      : []),
    { label: 'Duplicate', need: 'configure', run: () => navigate(duplicateHref(className, dn)) },
    { label: 'Delete…', need: 'configure', danger: true, run: () => onDelete(dn) },
  ];
}

export function DeleteDialog({ dn, ...handlers }: RemovalProps) {
  if (isPerson(dn)) return <LeaveDialog dn={dn} {...handlers} />;
  return (
    <Review
      title={`Delete “${nameOf(dn)}”`}
      label="Delete this object"
      danger
      command={shellCommand(['x400ctl', 'delete', dn])}
      {...handlers}
      change={async () =>
        changeOf('DELETE /v1/objects{dn}', {
          path: { dn },
          version: (await readObject(dn)).revision,
        })
      }
    />
  );
}
