# The entry point of a program. Rust asks Windows for the arguments itself, so `main` gets none.
    .text
    .globl mainCRTStartup
    .seh_proc mainCRTStartup
mainCRTStartup:
    subq $40, %rsp
    .seh_stackalloc 40
    .seh_endprologue
    xorl %ecx, %ecx
    xorl %edx, %edx
    callq main
    movl %eax, %ecx
    callq exit
    int3
    .seh_endproc
