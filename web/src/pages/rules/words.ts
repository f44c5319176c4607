// SPDX-License-Identifier: Apache-2.0
// How the pages Mail rules and Routes describe a rule.

export const actionText = ({ action, target }: Api.Rule): string =>
  target ? `${action} to ${target}` : action;
