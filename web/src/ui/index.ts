// SPDX-License-Identifier: Apache-2.0
// The kit from which pages are made. It knows nothing of mail.
export * from './button.tsx';
export * from './copy.tsx';
export * from './dialog.tsx';
export * from './field.tsx';
export * from './filter-box.tsx';
export { quoteValue, toggleTerm, withTerm, termValue } from './filter-terms.ts';
export * from './grid.tsx';
export { Card, type Column } from './grid-row.tsx';
export { sortRows } from './grid-order.ts';
export * from './layout.tsx';
export * from './loaded.tsx';
export * from './menu.tsx';
export * from './selection.tsx';
export * from './state.tsx';
export * from './tabs.tsx';
export * from './toast.tsx';
export * from './values.tsx';
