//! Takes a newer course without touching the reader's work.
