// SPDX-License-Identifier: Apache-2.0
// The current alerts. The navigation, the lists and the sound all read them here, so that they agree.
import { computed } from '@preact/signals';
import { isNotice, openAlertsIn } from './alert-rows.ts';
import { live } from './live.ts';

export const openAlerts = computed(() => openAlertsIn(live.attention.value));

/** Critical alerts and warnings. */
export const activeAlerts = computed(() => openAlerts.value.filter((alert) => !isNotice(alert)));
export const notices = computed(() => openAlerts.value.filter(isNotice));
