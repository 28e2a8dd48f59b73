// The dialog that uploads a file.

import { AS_STORED, pathOf } from '../common/api.js';
import { confirmed } from '../common/confirm.js';
import { element } from '../common/dom.js';
import { advice, plain } from '../common/words.js';
import { sendInTime } from '../common/writes.js';
import { mayStoreFile } from './json-check.js';
import { isLock } from './stored.js';
import { Transfer } from './transfer.js';

/** The first two callbacks give the open key, which may be null, and the current folder. */
export function wireUpload(openKey, prefix, onUploaded) {
  const uploads = new Transfer('upload');
  let proposed = '';
  element('upload').addEventListener('click', () => {
    uploads.clear();
    if (!uploads.running) {
      element('upload-form').reset();
      proposed = prefix();
      element('upload-key').value = openKey() ?? proposed;
    }
    element('upload-dialog').showModal();
  });
  element('upload-close').addEventListener('click', () => element('upload-dialog').close());
  element('upload-file').addEventListener('change', event => {
    if (['', proposed].includes(element('upload-key').value)) {
      element('upload-key').value = proposed = prefix() + (event.target.files[0]?.name ?? '');
    }
  });
  element('upload-form').addEventListener('submit', async event => {
    event.preventDefault();
    const key = element('upload-key').value;
    try {
      await upload(uploads, key, element('upload-file').files[0]);
      onUploaded(key); // even a failed upload may have changed the key
    } catch (problem) {
      uploads.show('bad', advice(problem), false);
    }
    if (!element('upload-dialog').open) {
      element('upload-dialog').showModal(); // the result must not go unseen
    }
  });
}

async function upload(uploads, key, file) {
  if (uploads.isUnconfirmed(key, file)) {
    return uploads.upload(key, file, uploads.replaced);
  }
  if (!await mayStoreFile(file)) {
    return false;
  }
  const { ok, headers } = await sendInTime(pathOf(key) + AS_STORED, { method: 'HEAD' });
  if (!ok) {
    return uploads.upload(key, file, null);
  }
  if (isLock(headers.get('Content-Type') ?? '')) {
    uploads.show('bad', 'This key is a lock, and a file in its place would block all waiters. Open the key to release it.', false);
    return false;
  }
  const encoding = headers.get('Kadmos-Content-Encoding');
  const text = 'The file replaces the present value and its content type. The key keeps its expiry.'
    + (encoding ? ` It loses its Content-Encoding ${plain(encoding)}, so the file must be decoded.` : '');
  return await confirmed(`Replace ${plain(key)}?`, text, 'Replace') && uploads.upload(key, file, headers.get('Kadmos-Version'));
}
