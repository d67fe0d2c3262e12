//! Turns a recorded run into a timeline or a picture.
