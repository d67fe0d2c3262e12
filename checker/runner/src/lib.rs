//! Builds Faultline's suites and runs them in supervised processes.
