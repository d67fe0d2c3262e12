# The symbols that compiled code expects from the C runtime.
    .data
    .p2align 3
    .globl _fltused, _tls_index, "??_7type_info@@6B@"
_fltused:
    .quad 0
_tls_index:
    .quad 0
"??_7type_info@@6B@":
    .quad 0

# The linker sorts sections by the text after the `$`, so these enclose all thread-local data and its callbacks.
    .section .tls,"dw"
    .p2align 3
tls_start:
    .quad 0
    .section .tls$ZZZ,"dw"
    .p2align 3
tls_end:
    .quad 0
    .section .CRT$XLA,"dr"
    .p2align 3
callbacks_start:
    .quad 0
    .section .CRT$XLZ,"dr"
    .p2align 3
    .quad 0

# An IMAGE_TLS_DIRECTORY64, which tells the loader where they are.
    .section .rdata$T,"dr"
    .p2align 3
    .globl _tls_used
_tls_used:
    .quad tls_start, tls_end, _tls_index, callbacks_start + 8
    .long 0, 0
