// SPDX-License-Identifier: Apache-2.0
// Other pages propose a change by putting it into the connector's draft. No URL does that, so no
// link from outside can.
import { navigate } from '../../router.ts';
import { readObject } from '../changes/change.ts';
import { draftOf } from '../directory/draft.ts';
import { loadSchema } from '../directory/schema.ts';
import { ownValues, same, type Value } from '../directory/values.ts';
import { fieldHref } from './links.ts';

/** Appends to a list, beside what is typed already, and opens its field. */
export async function proposeItem(
  dn: Api.Dn,
  name: string,
  item: string | Api.AddressSpace,
): Promise<void> {
  const [{ connector }, object] = await Promise.all([loadSchema(), readObject(dn)]);
  if (!connector) return;
  const draft = draftOf(dn, connector, object);
  const items = ({ ...ownValues(object), ...draft.changes }[name] ?? []) as (typeof item)[];
  if (!items.some((other) => same(other, item))) draft.set(name, [...items, item] as Value);
  navigate(fieldHref(dn, name));
}
