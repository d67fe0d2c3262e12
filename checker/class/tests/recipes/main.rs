//! The files in `checker/engines`. Their own shell steps run the real checker, and only the services are stand-ins.
#![cfg(target_os = "linux")]

mod github;
mod gitlab;
mod gradescope;
mod image;
mod kubernetes;
mod lab;
mod situations;
mod slurm;
mod submissions_repository;
