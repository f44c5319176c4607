// SPDX-License-Identifier: Apache-2.0
export * from './console';
export * from './mta';
export * from './operator';
export { until } from './process';
export * from './suite';
export * from './used-site';
export * from './world';
export { certify } from './certificate';
