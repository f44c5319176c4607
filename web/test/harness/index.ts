// SPDX-License-Identifier: Apache-2.0
export * from './console.ts';
export * from './mta.ts';
export * from './operator.ts';
export { until } from './process.ts';
export * from './suite.ts';
export * from './used-site.ts';
export * from './world.ts';
export { certify } from './certificate.ts';
