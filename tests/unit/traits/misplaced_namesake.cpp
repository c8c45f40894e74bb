// A user's kind in the namespace `conclave` that has the name of a built-in kind. The program asks for it, but never
// makes a record of it.

#undef CONCLAVE_OWN_BUILD  // A user's project does not define it.

#include "words/consensus/congestion.hpp"

namespace conclave {

struct MisplacedHint : RecordOf<MisplacedHint> {
  static constexpr std::string_view kName = CongestionHint::kName;
  static void fields(auto&, auto&) {}
};

}  // namespace conclave

int main() {
  return conclave::CongestionHint().as<conclave::MisplacedHint>() == nullptr ? 0 : 1;
}
