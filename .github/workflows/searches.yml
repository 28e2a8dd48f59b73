name: Searches

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  searches:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - run: .ci/run searches
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: search-reports
          path: target/*-reports
