policies:
  - {prefix: cache/, cache-size: 10MB, default-ttl: 3650d}
  - {prefix: yearly/, cache-size: 10MB}
  - {prefix: releases/, quota: 10MB, write-once: true}
  - {prefix: state/, history: {prefix: history/state/, keep: 3650d}}
