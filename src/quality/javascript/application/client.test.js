const { Client, KadmosError } = require('kadmos-client');

test('throws its own error class under Jest', () => {
  expect(() => new Client({ misspelled: true })).toThrow(KadmosError);
});
