// Marks exercises in the sidebar.
