#include "core/text/natural_order.hpp"

namespace conclave {

bool natural_before(const std::string& a, const std::string& b) {
  const auto digit = [](char c) { return c >= '0' && c <= '9'; };
  std::size_t i = 0, j = 0;
  while (i < a.size() && j < b.size()) {
    if (!digit(a[i]) || !digit(b[j])) {
      if (a[i] != b[j]) return a[i] < b[j];
      i++;
      j++;
      continue;
    }

    // Both names have a number here. Without leading zeros, the number with fewer digits is the smaller one.
    while (i < a.size() && a[i] == '0') i++;
    while (j < b.size() && b[j] == '0') j++;
    const std::size_t first_i = i, first_j = j;
    while (i < a.size() && digit(a[i])) i++;
    while (j < b.size() && digit(b[j])) j++;
    if (i - first_i != j - first_j) return i - first_i < j - first_j;
    if (const int order = a.compare(first_i, i - first_i, b, first_j, j - first_j); order != 0) return order < 0;
  }

  // A name precedes its extensions. Names that differ only in leading zeros are ordered as plain texts.
  if ((i < a.size()) != (j < b.size())) return j < b.size();
  return a < b;
}

}  // namespace conclave
