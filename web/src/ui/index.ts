// SPDX-License-Identifier: Apache-2.0
// The kit from which pages are made. It knows nothing of mail.
export * from './button';
export * from './copy';
export * from './dialog';
export * from './field';
export * from './filter-box';
export { quoteValue, toggleTerm, withTerm, termValue } from './filter-terms';
export * from './grid';
export { Card, type Column } from './grid-row';
export { sortRows } from './grid-order';
export * from './layout';
export * from './loaded';
export * from './menu';
export * from './selection';
export * from './state';
export * from './tabs';
export * from './toast';
export * from './values';
