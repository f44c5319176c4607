// SPDX-License-Identifier: Apache-2.0
// A module imports its style sheet so that esbuild includes it in the bundle.
declare module '*.css';
