// What starting a program takes that links SimGrid and does nothing.
int main() {}
