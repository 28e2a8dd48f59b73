// The topic "Read": the protocol rounds of a real read.

import { get } from '../common/api.js';
import { make, tableHead } from '../common/dom.js';
import { named } from '../common/nodes.js';
import { count, duration, sentence } from '../common/words.js';

const SILENT = ['timed-out', 'unreachable'];

export class Read {
  name = 'Read';
  needsKey = true;

  constructor(onRepeat) {
    this.onRepeat = onRepeat;
  }

  load({ key }) {
    return get(`/cluster/explain?key=${encodeURIComponent(key)}`);
  }

  view({ cluster: { self }, placement, nodeOf }, { outcome, micros, rounds, detail }) {
    const replies = rounds.flatMap(round => round.replies.map(reply => ({ ...reply, round: round.kind })));
    const asked = new Map(replies.filter(reply => reply.id !== self.id).map(reply => [reply.id, SILENT.includes(reply.outcome) ? 'lost' : 'stores']));
    const styles = new Map([...placement.members.map(member => [member.id, 'replica']), [self.id, 'origin']]);
    return {
      panel: [
        make('div', { class: 'row title' }, make('h2', { class: 'grow' }, `${self.name} reads the key: ${outcome}`),
          make('button', { id: 'repeat', type: 'button', class: 'small', onclick: this.onRepeat }, 'Run again')),
        make('p', {}, `Here Kadmos goes beyond Kademlia. ${self.name} remembers the replicas of the key's slot, and asks them directly. `,
          'A majority of them is enough. As in Paxos, that majority must agree, so a read never returns a stale value.'),
        make('table', { id: 'rounds', class: 'rounds' }, tableHead('Round', 'Replica', 'Response', 'Version', ['Time', 'number']),
          make('tbody', {}, replies.map(reply => make('tr', {},
            make('td', {}, reply.round),
            make('th', { scope: 'row' }, named(nodeOf(reply), styles.get(reply.id))),
            make('td', { class: SILENT.includes(reply.outcome) && 'bad' }, reply.outcome),
            make('td', {}, make('code', {}, reply.version ?? 'none')),
            make('td', { class: 'number muted' }, duration(reply.micros)))))),
        make('p', { class: 'hint' }, `The read took ${count(rounds.length, 'round')} and ${duration(micros)}. `, detail && sentence(detail)),
      ],
      scene: {
        focus: placement.id,
        styles,
        links: [...asked].map(([to, style]) => ({ from: self.id, to, style })),
        regions: [],
        captions: { origin: 'Node that reads', replica: 'Replica', stores: 'Request', lost: 'Request without a response', focus: 'Bits of the key' },
      },
    };
  }
}
