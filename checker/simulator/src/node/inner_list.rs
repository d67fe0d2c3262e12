//! The list inside a request, such as the transfers of a block.

use std::rc::Rc;

use super::payload::{Payload, view};

/// The list inside a request, without the types of either.
pub(crate) trait InnerList {
    /// Returns the length of the list, which is 0 if the request has none.
    fn length(&self, request: &dyn Payload) -> usize;
    /// Returns the request with only the items at these indexes.
    fn with_only(&self, request: &dyn Payload, kept: &[usize]) -> Rc<dyn Payload>;
}

impl<R: Payload + Clone, T: Clone> InnerList for fn(&mut R) -> Option<&mut Vec<T>> {
    fn length(&self, request: &dyn Payload) -> usize {
        self(&mut view::<R>(request).clone()).map_or(0, |list| list.len())
    }

    fn with_only(&self, request: &dyn Payload, kept: &[usize]) -> Rc<dyn Payload> {
        let mut request = view::<R>(request).clone();
        if let Some(list) = self(&mut request) {
            *list = kept.iter().map(|index| list[*index].clone()).collect();
        }
        Rc::new(request)
    }
}
