// `messages`: compares the rules with the declared kinds of messages, and with the stacks of the groups.
#pragma once

namespace conclave {

struct Draft;

/// Requires the groups.
void check_message_rules(Draft& draft);

}  // namespace conclave
