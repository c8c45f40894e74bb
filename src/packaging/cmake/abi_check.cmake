# cmake -DSOURCES=… -DHEADERS=… -DVERSION=… -DOUTPUT=… -P abi_check.cmake: writes OUTPUT.hpp, which is installed among the
# headers, and OUTPUT.cpp, a part of the library. Each knows the hash of all headers, and a program in which they differ
# says so instead of misreading its own memory.

set(all "")
foreach(header ${HEADERS})
  file(SHA256 ${SOURCES}/${header} hash)
  string(APPEND all "${header} ${hash}\n")
endforeach()
string(SHA256 hash "${all}")
string(SUBSTRING ${hash} 0 12 hash)

file(WRITE ${OUTPUT}.hpp "// Written with the library: ends a program whose parts were compiled against different headers.
#pragma once

namespace conclave {
void require_headers(const char* headers, const char* source);
namespace {
[[maybe_unused]] const bool kHeadersFit = (require_headers(\"${VERSION} (${hash})\", __BASE_FILE__), true);
}
}  // namespace conclave
")

file(WRITE ${OUTPUT}.cpp "#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace conclave {
void require_headers(const char* headers, const char* source);
void require_headers(const char* headers, const char* source) {
  const char* const own = \"${VERSION} (${hash})\";
  if (std::strcmp(headers, own) == 0) return;
  std::fprintf(stderr,
               \"conclave: error: %s was compiled against the headers of Conclave %s, but is linked with the library of %s\\n\"
               \"      = build it again from an empty folder; if that does not help, two Conclaves are installed\\n\",
               source, headers, own);
  std::_Exit(2);
}
}  // namespace conclave
")
