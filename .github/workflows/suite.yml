# Runs a script of .ci as root on Debian, where it installs the other programs that its tests need.
name: Suite

on:
  workflow_call:
    inputs:
      name:
        type: string
        required: true
      command:
        type: string
        required: true

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: node:26-trixie
      # Tests create namespaces and mounts, and wait for orphaned processes to disappear.
      options: --privileged --init
    env:
      LANG: C.UTF-8
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends openjdk-25-jdk-headless jq
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the jars of releases come from the history
          persist-credentials: false
      - uses: actions/cache@v5
        with:
          path: |
            /root/.m2/repository
            /root/.cache/converge
          key: maven-${{ hashFiles('**/pom.xml') }}
          restore-keys: maven-
      - name: ${{ inputs.command }}
        run: |
          export HOME=/root # where Java looks for the Maven repository
          git config --global safe.directory '*'
          # Debian's Maven is too old.
          ln -s "$(./mvnw --batch-mode --version | sed -n 's/^Maven home: //p')/bin/mvn" /usr/local/bin/mvn
          ${{ inputs.command }}
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: logs-${{ inputs.name }}
          path: |
            target/ci
            target/long
            multinode-tests/target/multinode/**/*.log
