// Asks before a value that is not JSON is stored with a JSON content type.

import { confirmed } from '../common/confirm.js';
import { sentence } from '../common/words.js';

const JSON_TYPE = /^(application\/|text\/|[^;]+\+)json\s*(;|$)/i;
/** A larger file is uploaded unchecked, because parsing it would freeze the page. */
const MAX_CHECKED_FILE_BYTES = 16 * 1024 ** 2;

/** Resolves to whether the text suits its content type, or the user wants to store it anyway. */
export async function mayStore(type, text) {
  try {
    if (JSON_TYPE.test(type)) {
      JSON.parse(text);
    }
    return true;
  } catch (problem) {
    return confirmed('The value is not valid JSON',
      `${sentence(problem.message)} Programs that read it as ${type.split(';')[0]} will fail.`, 'Store anyway');
  }
}

/** Like mayStore, for a file. */
export async function mayStoreFile(file) {
  return !JSON_TYPE.test(file.type) || file.size > MAX_CHECKED_FILE_BYTES || mayStore(file.type, await file.text());
}
