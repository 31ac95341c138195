// Assigns the test classes that `mvn verify` leaves out, or runs only in part, to the gate and the shards.
// A pattern matches the end of MODULE/PACKAGE/CLASS, such as cluster-node/server/node/cli/DeployTest; * matches anything.
// The pattern @region matches the classes that use a TestRegion.

/** The gate's integration tests: the stored data of each release, and a few end-to-end tests from each shard's area. */
export const GATE = `
  ReleasedDataTest ReleasedProgramTest SecondReleaseTest ThirdReleaseTest FourthReleaseTest
  FifthReleaseOutageTest SixthReleaseDecisionsTest SeventhReleaseLifetimesTest SeventhReleaseH2Test
  LifecycleTest TeamSimulationTest DeviceWritesTest NemesisTest JournalKillTest JavaScriptUnitTest
  StrangerOverHttpTest RegionOverHttpTest StoreOnPostgresqlTest TimersTest CoreClassPathTest`;

/** These start several processes or depend on leases, so no other test JVM runs beside them. */
export const ALONE = 'multinode-tests/* *ProcessTest @region LostAccessInRegionTest ForeignPeersTest';

/**
 * The first matching shard gets a class. The further shard `partitions` repeats all that are tagged `any-partitions`.
 * @type {Record<string, string>}
 */
export const SHARDS = {
  releases: 'multinode/release/*',
  postgres: 'multinode/postgres/* DatabaseFailoverTest *OnPostgresqlTest',
  regions: `@region RegionNemesisTest LocalRegionsProcessTest LostAccessInRegionTest node/region/*
    LinearizableRegionsTest cluster-node/sharding/*`,
  links: 'NarrowLinkTest',
  kubernetes: 'multinode/kubernetes/*',
  faults: 'multinode-tests/* node/disk/*',
  cores: 'crdt/* replicated-es/* node/store/* LifecycleTest',
  devices: `edge/* node/device/* node/sync/* node/files/* cluster-node/access/* Sync* *Device* *UnderRulesTest
    BrowserClientTest NativeClientTest SiteHubTest TwoPhonesTest LongAbsenceTest`,
  packages: 'examples/* node/cli/* Console*',
  rules: 'node/escrow/* node/linearizable/*',
  services: 'cluster-node/*',
};

/** The profiles in which the shards `locale-…` repeat the tests of `mvn verify`. */
export const LOCALES = ['ar-EG', 'tr-TR'];

/**
 * @typedef {object} Soak
 * @property {string} tests the patterns; the first matching entry gets a class, unless the entry has `method` or `repeats`
 * @property {number} [pieces] the number of shards with these options, which differ in their seeds
 * @property {string} [options] for Maven; SEED stands for the shard's random seed
 * @property {string} [method] the only method to run
 * @property {boolean} [repeats] whether the entry is for classes without a long form
 */

const RANDOM = '-Dconverge.seed=SEED';
const FAILOVERS = { tests: 'FailoverNemesisTest', pieces: 2, options: `${RANDOM} -Dconverge.failovers=900` };
/** @param {string} option */
const outages = (option) => ({
  tests: 'OutageNemesisTest',
  method: 'clients*',
  options: `${RANDOM} -Dconverge.outages=900 ${option}`,
});
/** @param {string} cases */
const links = (cases) => ({ tests: 'NarrowLinkTest', method: 'aTransfer*', options: `-Dconverge.links=${cases}` });

/**
 * The long forms of -Pfull. The simulations get no seed, because they would then run only that one.
 * @type {Record<string, Soak>}
 */
export const SOAKS = {
  nemesis: { tests: 'NemesisTest', pieces: 6, options: `${RANDOM} -Dconverge.seeds=1` },
  'outages-three': outages('-Dconverge.nodes=3'),
  'outages-partitions': outages('-Dconverge.partitions.count=4'),
  'outages-five': outages('-Dconverge.nodes=5'),
  'links-in': links('p1.+-in'),
  'links-out': links('p1.+-out'),
  'links-both': links('p1.+-both'),
  'links-partitions-in': links('p4.+-in'),
  'links-partitions-out': links('p4.+-out'),
  'links-partitions-both': links('p4.+-both'),
  'many-logs': { tests: 'AgedClusterTest' },
  returns: { tests: 'ReturnInPlaceTest', options: RANDOM },
  mistakes: { tests: 'OperatorNemesisTest', pieces: 5, options: `${RANDOM} -Dconverge.seeds=1` },
  'region-nemesis': { tests: 'RegionNemesisTest', options: RANDOM },
  'failover-one-region': { ...FAILOVERS, method: 'oneRegion*' },
  'failover-two-regions': { ...FAILOVERS, method: 'twoRegions*' },
  kills: { tests: 'suite/Kill*', pieces: 4, options: `${RANDOM} -Dconverge.kills=25` },
  bank: { tests: 'BankTest ClientUnderFaultsTest', options: RANDOM },
  harness: { tests: 'multinode/harness/* multinode/planted/*' },
  linearizable: { tests: 'LinearizableNemesisTest', options: RANDOM },
  clocks: { tests: 'ClockNemesisTest', options: `${RANDOM} -Dconverge.clocks=8`, repeats: true },
  projections: { tests: 'suite/ProjectionTest', options: RANDOM },
  processes: { tests: 'multinode-tests/*', options: RANDOM },
  lifecycle: { tests: 'LifecycleTest', method: 'everyNode*', pieces: 4, options: `${RANDOM} -Dconverge.seeds=5` },
  'lifecycle-postgres': { tests: 'LifecycleTest', method: 'theSameHolds*', options: RANDOM },
  teams: { tests: 'TeamSimulationTest', pieces: 2, options: `${RANDOM} -Dconverge.seeds=10` },
  simulations: {
    tests:
      'crdt/* replicated-es/engine/* replicated-es/entity/* cluster-node/store/* cluster-node/embedded/* cluster-node/services/* cluster-node/http/* cluster-node/devices/* *HistoriesTest TimersAndReactionsTest',
  },
  disks: { tests: 'node/disk/* replica/journal/* node/backup/* KilledDeviceTest', options: RANDOM },
  regions: { tests: '@region LocalRegionsProcessTest', options: RANDOM },
  javascript: { tests: 'BrowserClientTest NativeClientTest SiteHubTest TillsTest', options: RANDOM },
  'device-writes': { tests: 'DeviceWritesTest', pieces: 2, options: `${RANDOM} -Dconverge.seeds=100` },
  devices: { tests: '*Device* Sync*', options: RANDOM },
  telemetry: { tests: 'TelemetryOverHttpTest' },
  kafka: { tests: 'cluster-node/kafka/*', options: RANDOM },
  services: { tests: 'cluster-node/*', options: RANDOM },
  // Some races show only when threads are descheduled at arbitrary points.
  overload: { tests: 'node/device/* Sync* edge/client/* OrderNumbersTest', repeats: true, options: '-Dtests.forks=6' },
};
