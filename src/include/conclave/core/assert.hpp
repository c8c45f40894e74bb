// Assertions that run in every build. They state what no input and no peer's message can violate, and must be cheap.
#pragma once

#include <string>

namespace conclave {

/// Throws std::logic_error with a report of a bug in Conclave.
[[noreturn, gnu::cold]] void fail_assertion(const char* condition, const char* file, int line);

/// Throws likewise for an assertion that was compiled as part of a user's program. The report gives the file's whole
/// path.
[[noreturn, gnu::cold]] void fail_user_assertion(const char* condition, const char* path, int line);

/// Sets the command that such a report gives to reproduce the failure.
void set_reproducing_command(std::string command);

}  // namespace conclave

#ifdef __FILE_NAME__
#define CONCLAVE_FILE_NAME __FILE_NAME__
#else  // GCC 11
#define CONCLAVE_FILE_NAME __FILE__
#endif

#ifdef CONCLAVE_OWN_BUILD
#define CONCLAVE_ASSERT(condition) \
  ((condition) ? void() : ::conclave::fail_assertion(#condition, CONCLAVE_FILE_NAME, __LINE__))
#else
#define CONCLAVE_ASSERT(condition) \
  ((condition) ? void() : ::conclave::fail_user_assertion(#condition, __FILE__, __LINE__))
#endif
