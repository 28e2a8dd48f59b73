import js from '@eslint/js';

export default [js.configs.recommended, {
  languageOptions: { sourceType: 'commonjs' },
  rules: {
    'eqeqeq': 'error',
    'max-len': ['error', 120],
    'max-lines-per-function': ['error', 50],
    'no-undef': 'off', // tsc knows the globals of Node.js
    'no-var': 'error',
    'prefer-const': 'error',
    'strict': 'error',
  },
}];
