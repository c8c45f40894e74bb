// Data files that are compressed with gzip, as graph collections publish them.
#pragma once

#include <string>
#include <string_view>

namespace conclave {

inline bool is_gzip(std::string_view bytes) {
  return bytes.starts_with("\x1f\x8b");
}

/// The content of all members of the file. Throws TableError if it is damaged or larger than kInputBytesMax.
std::string gunzip(std::string_view bytes);

inline std::string unpacked(std::string_view bytes) {
  return is_gzip(bytes) ? gunzip(bytes) : std::string(bytes);
}

}  // namespace conclave
