// SPDX-License-Identifier: Apache-2.0
import typescript from 'typescript-eslint';

export default [
  { ignores: ['vendor'] },
  ...typescript.configs.strict,
  {
    rules: {
      eqeqeq: ['error', 'always', { null: 'ignore' }],
      'max-lines': ['error', 400],
      'no-restricted-syntax': [
        'error',
        {
          selector: '[name=/^(dangerouslySetInnerHTML|innerHTML|insertAdjacentHTML)$/]',
          message: 'Text from messages must never become markup.',
        },
      ],
    },
  },
  { files: ['**/src/**'], rules: { 'max-lines-per-function': ['error', 80] } },
];
