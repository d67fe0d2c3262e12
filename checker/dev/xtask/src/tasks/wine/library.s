# The entry point of a DLL, such as a procedural macro. It reports success.
    .text
    .globl _DllMainCRTStartup
_DllMainCRTStartup:
    movl $1, %eax
    retq
