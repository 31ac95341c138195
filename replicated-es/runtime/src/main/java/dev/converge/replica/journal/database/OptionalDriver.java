package dev.converge.replica.journal.database;

/** A JDBC driver that an application can leave out. */
enum OptionalDriver {
  H2("org.h2.Driver", "com.h2database:h2"),
  POSTGRESQL("org.postgresql.Driver", "org.postgresql:postgresql");

  private final String className;
  private final String artifact;

  OptionalDriver(String className, String artifact) {
    this.className = className;
    this.artifact = artifact;
  }

  /**
   * Checks that the driver is on the class path.
   *
   * @param purpose what needs the driver, as the subject of the error message
   */
  void require(String purpose) throws SetupException {
    try {
      Class.forName(className, false, OptionalDriver.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new SetupException(
          purpose
              + " needs the JDBC driver "
              + className
              + ", which is not on the class path; add the Maven artifact "
              + artifact,
          null);
    }
  }
}
